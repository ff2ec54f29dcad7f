internal import Client
internal import CommandFramework
internal import FieldCopies
internal import JSONText
internal import Primitives
internal import Rotations

/// Performs the steps of the `Rotation` state machine on a KV secret.
///
/// A new value is saved in the journal before it is applied or published, so the next run can resume after a crash.
/// Publishing uses check-and-set and keeps the secret's other fields. Before each revocation the secret is read again,
/// so that the value that consumers get is not revoked.
struct RotatingSecret: RotationTarget {
  private static let attemptsToPublish: Int = 5

  let settings: SecretRotation
  /// The lock through which the rotation's journal (its record of progress) is stored on the server. If nil, the
  /// journal exists only in memory.
  let lock: JournalLock?
  var vendor: any Vendor
  var journal: RotationJournal
  /// The data of the secret's newest version, as last read from the server.
  private(set) var data: JSONObject = [:]
  private(set) var version: Int64 = 0
  private(set) var metadata: JSONValue?
  /// The values that the rotated fields had before the rotation wrote the new value to the KV secret.
  private(set) var replaced: JSONObject = [:]
  private(set) var published: SecretRotation.Versions?
  /// Whether this run of the rotation tried to create a new credential and got no usable one.
  private(set) var hasNoValue: Bool = false
  private(set) var hasLostResponse: Bool = false
  private var hasRevoked: Bool = false

  init(_ settings: SecretRotation, _ vendor: any Vendor, _ lock: JournalLock?) throws(CommandFailure) {
    self.settings = settings
    self.vendor = vendor
    self.lock = lock
    journal = try lock?.read() ?? RotationJournal()
    try refresh()
  }

  private var call: Invocation { settings.call }
  private var path: String { settings.target.api("data") }
  private var now: Timestamp { call.environment.clock.now() }

  private mutating func refresh() throws(CommandFailure) {
    let current = try call.attempt("Error reading \(path)") { () throws(APIError) in try settings.client.stored(path) }
    data = current?.data?["data"]?.objectValue ?? [:]
    metadata = current?.data?["metadata"]
    version = metadata?["version"]?.int64Value ?? 0
  }

  func save() throws(CommandFailure) {
    var fields: JSONObject = ["journal": .object(journal.json), "leftover": .string(journal.leftover)]
    let names = vendor.fields.isEmpty ? journal.new.names : vendor.fields
    if !names.isEmpty { fields["fields"] = .strings(names.sorted()) }
    if let interval = settings.interval { fields["interval"] = .string(interval) }
    try lock?.write(fields)
  }

  mutating func record(_ stage: Rotation.Stage) throws {
    let isOnlyCopy = journal.stage == .creating && stage == .recorded
    if journal.stage == nil { journal.needsCheck = vendor.checks }
    journal.stage = stage
    do throws(CommandFailure) { try save() } catch {
      guard isOnlyCopy else { throw error }
      let isRevoked = vendor.revokes && vendor.revoke(data.with(journal.new), secret: data) == .accepted
      throw CommandFailure.remote(
        error.message + "\nThe new key could not be recorded. " + (isRevoked ? "It is revoked." : "Revoke it yourself.")
      )
    }
  }

  mutating func create() -> ChangeResult {
    hasNoValue = true
    switch vendor.makeValue(secret: data) {
    case .failed(let result): return result
    case .unreadable(let reason, let response):
      if vendor.kind != .password { noteLoss(["answer": .string(response)]) }
      return .refused(reason)
    case .made(var value):
      if settings.replacesAllFields, vendor.fields.isEmpty {
        for name in data.names where value[name] == nil { value[name] = JSONValue.null }
      }
      if data.holds(value) { return .refused("The new value is the old value, so the secret was not changed") }
      if let objection = objection(to: value) {
        if vendor.kind != .password { noteLoss(["answer": .string(JSONText(value).string)]) }
        return .refused(objection)
      }
      journal.new = value
      journal.old = data.counterpart(of: value)
      hasNoValue = false
      if journal.old.hasOnlyNulls, !data.isEmpty {
        settings.warn("This replaces no field: the secret has only \(data.names.joined(separator: ", ")).")
      }
      return .accepted
    }
  }

  /// Returns why a rotation refuses a new value whose field names come from the user's program: the KV secret lacks one
  /// of them, or one is a copy of another secret's field.
  private func objection(to value: JSONObject) -> String? {
    if settings.replacesAllFields || !vendor.fields.isEmpty { return nil }
    // If the new key were stored in a misnamed field, the rotation's check step would test the old key and pass, and
    // the old key would then be revoked.
    if vendor.revokes || vendor.kind == .password, !data.isEmpty,
      let name = value.names.first(where: { data[$0] == nil })
    {
      return "The secret has no field \(PlainText.quoted(name)). Correct the command, or add the field first"
    }
    return refusal(ofCopyAmong: value.names.filter { value[$0] != data[$0] })
  }

  mutating func chooseAgain() throws {
    journal.keep(journal.new)
    let result = create()
    if result != .accepted { throw CommandFailure.remote(result.reason) }
  }

  mutating func sweep() -> ChangeResult {
    noteLoss([:])
    return .accepted
  }

  private mutating func noteLoss(_ details: JSONObject) {
    // Record a lost key (one that may have been created, but was never received) only if the rotation has a check or a
    // revoke step. Otherwise no other system is known to have it.
    if journal.needsCheck || vendor.revokes { journal.lost.append(details.with(["time": .string(now.rfc3339)])) }
  }

  mutating func apply() -> ChangeResult {
    let result = vendor.apply(data.with(journal.new), secret: data)
    if case .unknown = result { hasLostResponse = true }
    return result
  }

  mutating func verify(_ value: Rotation.Value) -> Verification {
    let fields: JSONObject = value == .new ? journal.new : journal.old
    if fields.hasOnlyNulls { return .impossible }
    if journal.needsCheck, !vendor.checks { return .impossible }
    return vendor.check(data.with(fields), secret: data, isCandidate: value == .new && journal.stage == .recorded)
  }

  /// Merges the new value into the secret's newest version with check-and-set. Reading the secret back decides on
  /// success, so a write whose response was lost counts, too.
  mutating func publish(unverifiedReason: String?) throws {
    var failure = "it does not have the new value, although that was written"
    for _ in 0..<Self.attemptsToPublish {
      try refresh()
      if data.holds(journal.new) { return try notePublication(unverifiedReason: unverifiedReason) }
      if !data.holds(journal.old) { journal.keep(data.counterpart(of: journal.new)) }
      // Saving the rotation's journal also verifies that no other run has taken over the lock on this rotation.
      try save()
      published = SecretRotation.Versions(old: version, new: version + 1)
      do throws(APIError) {
        _ = try settings.client.put(path, ["data": .object(data.with(journal.new)), "options": ["cas": .int(version)]])
      } catch {
        failure = error.summary
        if case .needsApproval = error { try call.attempt { () throws(APIError) in throw error } }
      }
    }
    throw CommandFailure.remote("Error writing data to \(path): \(failure)")
  }

  mutating func notePublication(unverifiedReason: String? = nil) throws(CommandFailure) {
    published = published ?? SecretRotation.Versions(old: version - 1, new: version)
    replaced = journal.old
    if vendor.revokes, !journal.old.hasOnlyNulls {
      // If other KV fields copy the rotated one, the grace period before the old key's revocation begins only when they
      // have the new value, too.
      journal.stage = .published
      journal.graceEnd = copies.isEmpty ? now + settings.grace : nil
    } else {
      // An account has only one password at a time, so the unused ones in the rotation's journal are now invalid.
      if vendor.kind == .password, !vendor.revokes, unverifiedReason == nil { journal.kept.removeAll(where: isOwn) }
      journal.finish()
    }
    try save()
  }

  mutating func awaitGrace() throws -> Bool {
    replaced = journal.old
    if settings.isUrgent {
      _ = settings.updateCopies()
    } else {
      let lag = lagOfCopies()
      if lag != nil || journal.graceEnd == nil {
        journal.graceEnd = lag == nil ? now + settings.grace : nil
        try save()
      }
      if let lag { throw CommandFailure.remote(lag + "\nThe old value was not revoked.") }
    }
    guard !settings.isUrgent, let end = journal.graceEnd, end > now else { return true }
    if settings.isUnattended { return false }
    if call.environment.isErrorTerminal {
      settings.warn("The new value is published. The old one is revoked at \(end.rfc3339).")
    }
    call.environment.sleep(end - now)
    return true
  }

  mutating func revoke(_ value: Rotation.Value) throws -> ChangeResult {
    try revoke(fields: value == .new ? journal.new : journal.old)
  }

  private mutating func revoke(fields: JSONObject) throws(CommandFailure) -> ChangeResult {
    if fields.hasOnlyNulls { return .accepted }
    guard vendor.revokes else { return .unavailable("this run cannot revoke") }
    try save()
    try refresh()
    if data.holds(fields) { return .refused("the secret has this value again") }
    // Recheck the new key, which consumers already get, before revoking the old one: time has passed since its first
    // check, and the old key may be the last one that works.
    if journal.stage == .published, published == nil || settings.grace > .zero, !settings.isUrgent,
      let unverifiedReason = failureOfPublished()
    {
      return .refused("the published value fails its check: \(unverifiedReason)")
    }
    hasRevoked = true
    return vendor.revoke(data.with(fields), secret: data)
  }

  /// Checks that the key that consumers get still works after another key was revoked, because a rotation's faulty
  /// revoke step can hit it, too.
  mutating func verifyPublished() throws(CommandFailure) {
    guard hasRevoked else { return }
    hasRevoked = false
    guard let unverifiedReason = failureOfPublished() else { return }
    throw .remote(
      "The published value fails the check since the revocation (\(unverifiedReason)). Correct that step, and rotate again"
    )
  }

  mutating func verifyRestored() throws(CommandFailure) {
    if let reason = failureOfPublished() {
      throw .remote(
        "The value that the restore has brought back fails the check (\(reason)). Rotate it, and revoke newer keys at the "
          + "vendor")
    }
    try lock?.write(["error": ""])
  }

  private mutating func failureOfPublished() -> String? {
    let verification = vendor.check(data, secret: data, isCandidate: true)
    return verification == .works ? nil : verification.reason
  }

  mutating func forget() throws {
    if journal.stage == .published { try verifyPublished() }
    journal.finish()
    try save()
  }

  /// Tests whether a value in the journal has exactly the fields of this rotation. Several rotations can replace
  /// different fields of one secret, and they share its journal.
  var isOwn: (JSONObject) -> Bool {
    let names = vendor.fields
    return { value in names.isEmpty || value.names.sorted() == names.sorted() }
  }

  /// Abandons the unfinished rotation so that a new one can begin. Its unused credentials stay in the journal, in the
  /// list of those that may still be valid (`kept`).
  mutating func setAside() throws(CommandFailure) {
    for value in [journal.new, journal.old] where !data.holds(value) { journal.keep(value) }
    journal.finish()
    try save()
  }

  mutating func revokeKept() throws(CommandFailure) {
    for value in journal.kept.filter(isOwn) where vendor.revokes {
      let result = try revoke(fields: value)
      guard result.confirmsRevocation(vendor.check(data.with(value), secret: data, isCandidate: false)) else {
        continue
      }
      journal.kept.removeAll { $0 == value }
      try save()
    }
  }
}
