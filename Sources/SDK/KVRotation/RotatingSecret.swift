internal import JSONText
internal import Primitives
internal import Rotations

/// Performs the steps of `Rotation` on a KV secret. `RotationState` has the rules.
///
/// A new value is saved in the journal before it is applied or published, so the next run can resume after a crash.
struct RotatingSecret: RotationTarget {
  private static let attemptsToPublish: Int = 5

  let vendor: any Vendor
  let store: any RotationStore
  let environment: SecretRotation.Environment
  var state: RotationState
  /// Why this run has got no usable new value, if it has asked for one.
  private(set) var reasonForNoValue: String?
  private(set) var hasLostResponse: Bool = false
  private var hasRevoked: Bool = false

  init(
    _ vendor: any Vendor, _ store: any RotationStore, _ mode: RotationMode, _ environment: SecretRotation.Environment
  )
    throws(RotationError)
  {
    self.vendor = vendor
    self.store = store
    self.environment = environment
    state = RotationState(
      vendor: vendor.traits, mode: mode, journal: try store.readJournal(), secret: try store.readSecret())
  }

  var now: Timestamp { environment.clock.now() }

  /// Saves the journal, which also proves that this run still has the lock.
  func save() throws(RotationError) {
    try store.write(state.journal, fields: state.vendor.fields.isEmpty ? state.journal.new.names : state.vendor.fields)
  }

  func check(_ value: JSONObject, as subject: CheckSubject) -> Verification {
    switch (state.vendor.check, subject) {
    case (.absent, .old), (.absent, .other), (.program, .old), (.program, .other): .impossible
    case (.absent, _): .works
    default: vendor.check(state.data.with(value), secret: state.data, as: subject)
    }
  }

  private func value(_ value: Rotation.Value) -> JSONObject { value == .new ? state.journal.new : state.journal.old }

  // MARK: The new value

  mutating func record(_ stage: Rotation.Stage) throws {
    let isOnlyCopy = state.journal.stage == .creating && stage == .recorded
    if state.journal.stage == nil {
      state.journal.needsCheck = state.vendor.check != .absent
      state.journal.runID = environment.runID
    }
    state.journal.stage = stage
    do throws(RotationError) { try save() } catch {
      guard isOnlyCopy else { throw error }
      let isRevoked =
        state.vendor.revokes && vendor.revoke(state.data.with(state.journal.new), secret: state.data) == .accepted
      throw RotationError.store(
        "\(error)\nThe new key could not be recorded. " + (isRevoked ? "It is revoked." : "Revoke it yourself."))
    }
  }

  mutating func create() -> ChangeResult {
    let result = makeValue()
    reasonForNoValue = result == .accepted ? nil : result.reason
    return result
  }

  private mutating func makeValue() -> ChangeResult {
    let isKey = state.vendor.kind != .password
    switch vendor.makeValue(secret: state.data) {
    case .failed(let result): return result
    case .unreadable(let reason, let response):
      if isKey { state.noteLoss(at: now, response: response) }
      return .refused(reason)
    case .made(let made):
      let value = state.completed(made)
      if let objection = state.objection(to: value) ?? objection(toUnnamedFieldsOf: value) {
        if isKey, !state.data.holds(value) { state.noteLoss(at: now, response: JSONText(value).string) }
        return .refused(objection)
      }
      state.accept(value)
      if state.journal.old.hasOnlyNulls, !state.data.isEmpty {
        environment.warn("This replaces no field: the secret has only \(state.data.names.joined(separator: ", ")).")
      }
      return .accepted
    }
  }

  /// Named fields are refused before the run begins.
  private func objection(toUnnamedFieldsOf value: JSONObject) -> String? {
    guard state.vendor.fields.isEmpty, state.mode != .emergency else { return nil }
    return store.objection(toRotating: value.names.filter { value[$0] != state.data[$0] }, of: state.secret)
  }

  mutating func chooseAgain() throws {
    if let objection = state.objectionToFurtherValue { throw RotationError.failed(objection) }
    state.journal.keep(state.journal.new)
    let result = create()
    if result != .accepted { throw RotationError.failed(result.reason) }
  }

  mutating func sweep() -> ChangeResult {
    state.noteLoss(at: now)
    return .accepted
  }

  mutating func apply() -> ChangeResult {
    let result = vendor.apply(state.data.with(state.journal.new), secret: state.data)
    if case .unknown = result { hasLostResponse = true }
    return result
  }

  mutating func verify(_ which: Rotation.Value) -> Verification {
    if value(which).hasOnlyNulls || state.journal.needsCheck && state.vendor.check == .absent { return .impossible }
    let shouldWork = which == .new && state.journal.stage == .recorded
    let verification = check(value(which), as: shouldWork ? .new : .old)
    // A new value that lacks a permission is of no use, although it is valid.
    if shouldWork, case .denied(let reason) = verification { return .wrong(reason) }
    return verification
  }

  /// Merges the new value into the secret's newest version with check-and-set. Reading the secret back decides on
  /// success, so a write whose response was lost counts, too.
  mutating func publish(unverifiedReason: String?) throws {
    var failure: String?
    for _ in 0..<Self.attemptsToPublish {
      state.secret = try store.readSecret()
      if state.data.holds(state.journal.new) { return try notePublication(isVerified: unverifiedReason == nil) }
      // Somebody has written another value since the rotation began.
      if !state.data.holds(state.journal.old) { state.journal.keep(state.data.value(of: state.journal.new.names)) }
      try save()
      failure = try store.write(state.data.with(state.journal.new), after: state.secret.number)
    }
    throw RotationError.store(failure ?? "\(store.title) does not have the new value, although that was written")
  }

  /// Updates the objects before the journal leaves its stage, so that a crash shows as an interrupted rotation. Only
  /// the revocation of a leaked key comes before them.
  mutating func notePublication(isVerified: Bool) throws(RotationError) {
    let objects = store.referringObjects
    state.objectFailures = nil
    let isPostponed = state.mode.isUrgent && state.vendor.revokes
    let stale = isPostponed ? objects.map(\.path) : try update(objects)
    // A run without files, such as that of `kv rotate`, cannot tell which objects need the value.
    if state.vendor.isDeclared { state.journal.staleObjects = stale }
    state.notePublication(isVerified: isVerified)
    try save()
  }

  // MARK: The old value

  mutating func awaitGrace() throws -> Bool {
    state.replaced = state.journal.old
    let lag = lagOfCopies() ?? (state.failureOfObjects == nil ? nil : RotationError.unfinished)
    if !state.mode.isUrgent {
      let before = state.journal.graceEnd
      if lag == nil { state.beginGrace(at: now) } else { state.journal.graceEnd = nil }
      if state.journal.graceEnd != before { try save() }
      if let lag { throw RotationError.failed(lag + "\nThe old value was not revoked.") }
    }
    switch state.graceStep(at: now) {
    case .over: return true
    case .leave: return false
    case .sleep(let end):
      environment.wait(end)
      return true
    }
  }

  /// Returns an error message if a copy still has the replaced value. An urgent run revokes first, and waits later.
  func lagOfCopies() -> String? {
    if state.mode == .emergency { return nil }
    if let failure = store.updateCopies() { return "The new value is published. " + failure }
    if state.mode.isUrgent, state.journal.stage == .published { return nil }
    return store.awaitCopies(of: state.secret, replaced: state.replaced)
  }

  mutating func claim(_ which: Rotation.Value) throws -> Bool { try claim(value(which)) }

  /// Returns whether the rotation may revoke a value. If not, the value is tried, and is a leftover unless it is dead.
  mutating func claim(_ value: JSONObject) throws(RotationError) -> Bool {
    if value.hasOnlyNulls || state.journal.origin(of: value) == .own { return true }
    let verification = check(value, as: .other)
    if state.journal.origin(of: value) == .inherited, !verification.isWrong {
      if case .untried(let reason) = verification { throw .failed("A recorded key could not be checked: \(reason)") }
      return true
    }
    state.noteUnused(value, verification)
    return false
  }

  mutating func revoke(_ which: Rotation.Value) throws -> ChangeResult { try revoke(value(which)) }

  mutating func revoke(_ value: JSONObject) throws(RotationError) -> ChangeResult {
    if value.hasOnlyNulls { return .accepted }
    guard state.vendor.revokes else { return .unavailable("this run cannot revoke") }
    try save()
    state.secret = try store.readSecret()
    if state.isInUse(value) { return .refused("the secret has this value again") }
    if state.rechecksBeforeRevocation, let reason = failureOfStoredValue() {
      return .refused("the published value fails its check: \(reason)")
    }
    hasRevoked = true
    state.revoking = value
    let result = vendor.revoke(state.data.with(value), secret: state.data)
    // Some vendors refuse to revoke a key twice. As after "not found", the key's check decides.
    if case .refused(let reason) = result { return .notFound(reason) }
    return result
  }

  /// Checks that the key that consumers get still works after another was revoked: a faulty step can hit it, too.
  mutating func checkAfterRevocation() throws(RotationError) {
    guard exchange(&hasRevoked, with: false), let reason = failureOfStoredValue() else { return }
    throw .failed(
      "The published value fails the check since the revocation (\(reason)). Correct that step, and rotate again")
  }

  mutating func failureOfStoredValue() -> String? {
    let verification = check([:], as: .stored)
    state.storedVerification = verification
    return verification == .works ? nil : verification.reason
  }

  mutating func forget() throws {
    if state.journal.stage == .published {
      try updateStaleObjects()
      try checkAfterRevocation()
    }
    state.finishRotation()
    try save()
  }
}
