internal import Client
internal import CommandFramework
internal import FieldCopies
internal import JSONText
internal import Primitives
internal import Rotations

/// The steps of a rotation for a KV secret.
struct RotatingSecret: RotationTarget {
  private static let attemptsToPublish: Int = 5

  let settings: SecretRotation
  /// Nil keeps the journal in memory.
  let lock: JournalLock?
  var vendor: any Vendor
  var journal: RotationJournal
  /// The newest version, when it was last read.
  private(set) var data: JSONObject = [:]
  private(set) var version: Int64 = 0
  private(set) var metadata: JSONValue?
  /// The value before the publication.
  private(set) var replaced: JSONObject = [:]
  private(set) var published: SecretRotation.Versions?
  /// Whether the run has failed to get a new value at all.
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

  /// Against the fields that a program has chosen.
  private func objection(to value: JSONObject) -> String? {
    if settings.replacesAllFields || !vendor.fields.isEmpty { return nil }
    // The check would try the old key, which is then revoked.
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
    // Otherwise no other system is known to have the value.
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

  /// Merges into the newest version, and reads it back. Then a write whose answer was lost counts, too.
  mutating func publish(unverifiedReason: String?) throws {
    var failure = "it does not have the new value, although that was written"
    for _ in 0..<Self.attemptsToPublish {
      try refresh()
      if data.holds(journal.new) { return try notePublication(unverifiedReason: unverifiedReason) }
      if !data.holds(journal.old) { journal.keep(data.counterpart(of: journal.new)) }
      // Also makes sure that no other run has taken over.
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
      // The grace period begins when the copies have the value, too.
      journal.stage = .published
      journal.graceEnd = copies.isEmpty ? now + settings.grace : nil
    } else {
      // Such a system has one value, so all others are dead.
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
    // Time has passed since its check, and the old key may be the last one that works.
    if journal.stage == .published, published == nil || settings.grace > .zero, !settings.isUrgent,
      let unverifiedReason = failureOfPublished()
    {
      return .refused("the published value fails its check: \(unverifiedReason)")
    }
    hasRevoked = true
    return vendor.revoke(data.with(fields), secret: data)
  }

  /// A mistaken revocation can hit the new key, too.
  mutating func verifyPublished() throws(CommandFailure) {
    guard hasRevoked else { return }
    hasRevoked = false
    guard let unverifiedReason = failureOfPublished() else { return }
    throw .remote(
      "The published value fails the check since the revocation (\(unverifiedReason)). Correct that step, and rotate again"
    )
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

  /// Several rotations can replace different fields of one secret.
  var isOwn: (JSONObject) -> Bool {
    let names = vendor.fields
    return { value in names.isEmpty || value.names.sorted() == names.sorted() }
  }

  /// Makes room for a new rotation.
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
