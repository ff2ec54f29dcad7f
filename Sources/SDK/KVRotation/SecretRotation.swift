internal import JSONText
package import Primitives
internal import Rotations

/// One run of the rotation of a KV secret: performs the steps that `RotationRun` decides on, and records a failure.
package struct SecretRotation {
  package struct Environment {
    let clock: WallClock
    let random: RandomSource
    /// Names the key that this run asks the vendor for.
    let runID: String
    /// Waits for the end of a grace period.
    let wait: (_ until: Timestamp) -> Void
    let warn: (String) -> Void

    package init(
      clock: WallClock, random: RandomSource, runID: String, wait: @escaping (Timestamp) -> Void,
      warn: @escaping (String) -> Void
    ) {
      self.clock = clock
      self.random = random
      self.runID = runID
      self.wait = wait
      self.warn = warn
    }
  }

  private var secret: RotatingSecret
  /// The secret's data before the run.
  private let initialData: JSONObject
  private let startTime: Timestamp
  /// Whether the server has the error that `run` has thrown.
  package private(set) var hasReportedFailure: Bool = false

  /// Reads the journal and the secret.
  package init(_ vendor: any Vendor, _ store: any RotationStore, _ mode: RotationMode, _ environment: Environment)
    throws(RotationError)
  {
    secret = try RotatingSecret(vendor, store, mode, environment)
    initialData = secret.state.data
    startTime = secret.now
    if mode != .emergency, let objection = store.objection(toRotating: vendor.traits.fields, of: secret.state.secret) {
      throw .failed(objection)
    }
  }

  private var state: RotationState { secret.state }

  package var journal: RotationJournal { state.journal }
  package var version: Int64 { state.secret.number }
  /// Nil if this run has published nothing.
  package var publishedVersion: Int64? { state.publishedVersion }
  package var hasLeftovers: Bool { !state.leftovers.isEmpty }
  /// Whether a value that the secret had before the run is a leftover now.
  package var hasLeftInitialValue: Bool { state.leftovers.contains { initialData.holds($0) } }

  /// When a watch has to run again.
  package var nextRun: Timestamp {
    let now = secret.now
    let next = journal.graceEnd ?? state.schedule?.due ?? now
    return state.mode.watch?.verifies == true ? min(next, state.nextCheck(at: now)) : next
  }

  package mutating func run() throws(RotationError) {
    do throws(RotationError) {
      if !state.mode.isUrgent { try secret.updateStaleObjects() }
      try readSchedule()
      try inspectInheritedValues()
      var run = RotationRun(state, now: secret.now)
      while let step = run.next() { try perform(step, &run) }
      if state.failureOfObjects != nil { throw .failed(RotationError.unfinished) }
      if publishedVersion != nil { try requireNewSchedule() }
    } catch {
      // If programs without a check give no value, no other system is known to be affected.
      if case .noValue = error, state.vendor.check == .absent { throw error }
      let failure = addingStaleObjects(to: error)
      hasReportedFailure = (try? secret.store.report(failure: failure.description)) != nil
      throw failure
    }
  }

  /// The objects need the published value even if a later step has failed, and that failure must not hide them.
  private mutating func addingStaleObjects(to error: RotationError) -> RotationError {
    guard case .failed(let text) = error else { return error }
    try? secret.updateStaleObjects()
    return .failed([text, state.failureOfObjects].compactMap(\.self).joined(separator: "\n"))
  }

  private mutating func readSchedule() throws(RotationError) {
    guard state.mode.watch != nil else { return }
    // The server learns the interval from the journal.
    try secret.save()
    secret.state.schedule = try secret.store.readSchedule()
  }

  private mutating func readHistory() throws(RotationError) -> [JSONObject] {
    guard state.needsHistory else { return [] }
    do throws(RotationError) { return try secret.store.readVersions(after: 0, before: version) } catch {
      if state.mode.watch != nil { try change { $0.state.noteUnfinishedCheck() } }
      throw error
    }
  }

  /// Looks for edited IDs at the start of a run: by the time of a revocation, the version that shows one can be gone.
  private mutating func inspectInheritedValues() throws(RotationError) {
    if state.inheritedValues.isEmpty { return }
    let history = try readHistory()
    try change { $0.state.noteEditsOfInheritedValues(history: history) }
  }

  /// Keeps a watch from rotating without end.
  private mutating func requireNewSchedule() throws(RotationError) {
    try readSchedule()
    guard let schedule = state.schedule, journal.stage == nil, schedule.due.map({ $0 <= startTime }) ?? true else {
      return
    }
    throw .failed("The secret is still due. Check rotation_field and rotation_due_version in its custom metadata")
  }

  private mutating func perform(_ step: RotationRun.Step, _ run: inout RotationRun) throws(RotationError) {
    switch step {
    case .warn(let text): secret.environment.warn(text)
    case .fail(let error): throw error
    case .clearFailure: if journal.staleObjects.isEmpty { try secret.store.report(failure: nil) }
    case .prepare: try secret.vendor.prepare(secret: state.data)
    case .setAside: try change { $0.state.setAside() }
    case .notePublication:
      let isVerified = secret.check([:], as: .stored) == .works
      try secret.notePublication(isVerified: isVerified)
      run.notedPublication(state, now: secret.now)
    case .checkStored:
      secret.state.storedVerification = secret.check([:], as: .stored)
      run.checkedStored(state)
    case .checkRandom:
      let value = JSONObject(state.vendor.fields.map { ($0, .string(secret.environment.random.base62(40))) })
      run.checkedRandom(secret.check(value, as: .other), state)
    case .checkVanished: try change { $0.tryUnused($0.state.vanishedValues, as: .old) }
    case .checkLeftovers: try change { $0.tryUnused($0.state.leftovers, as: .other) }
    case .checkEarlierVersions:
      let history = try secret.store.readVersions(after: journal.lastVersion, before: version)
      try change { $0.tryUnknownValues(in: history) }
    case .adopt: try adopt()
    case .generate: if secret.create() != .accepted { throw noValue ?? .failed("No new value was chosen") }
    case .advance:
      let outcome = try advance()
      if journal.stage == nil, let noValue { throw noValue }
      run.advanced(to: outcome, hasLostResponse: secret.hasLostResponse, state, now: secret.now)
    case .awaitCopies: if let lag = secret.lagOfCopies() { throw .failed(lag) }
    case .revokeLeftovers: try revokeLeftovers()
    case .recordCheck:
      let previous = journal.lastCheck
      try change { $0.state.noteCheck(at: $0.now) }
      run.recordedCheck(after: previous, state)
    }
  }

  /// Saves the journal if `edit` has changed it.
  private mutating func change(_ edit: (inout RotatingSecret) -> Void) throws(RotationError) {
    let before = journal.json
    edit(&secret)
    if journal.json != before { try secret.save() }
  }

  private mutating func adopt() throws(RotationError) {
    if state.vendor.fields.isEmpty, state.vendor.revokes, journal.origin(of: state.data) != .own {
      secret.state.earlierVersions = try secret.store.readVersions(after: 0, before: version)
    }
    let value = state.data.value(of: state.vendor.fields)
    guard state.canAdopt(value) else { return }
    let history = try readHistory()
    try change { $0.state.adopt(value, history: history) }
  }

  private mutating func advance() throws(RotationError) -> Rotation.Outcome {
    let rotation = Rotation(state.vendor.kind, revokesOld: state.vendor.revokes, resuming: journal.stage)
    do { return try rotation.run(&secret) } catch { throw error as? RotationError ?? .failed("\(error)") }
  }

  /// The error of a program that has given no value. For a declared rotation, that is a failure like any other.
  private var noValue: RotationError? { state.vendor.isDeclared ? nil : secret.reasonForNoValue.map { .noValue($0) } }

  private mutating func revokeLeftovers() throws(RotationError) {
    for value in state.revocableLeftovers {
      if try secret.claim(value), try secret.revoke(value).confirmsRevocation(secret.check(value, as: .old)) {
        secret.state.journal.drop(value)
      }
      try secret.save()
    }
    try secret.checkAfterRevocation()
  }
}

extension RotatingSecret {
  fileprivate mutating func tryUnused(_ values: [JSONObject], as subject: CheckSubject) {
    let mayTry = state.mode.watch?.verifies != false || state.publishedVersion != nil
    for value in values { state.noteUnused(value, mayTry ? check(value, as: subject) : .impossible) }
    for value in state.journal.kept where state.data.holds(value) { state.journal.release(value) }
  }

  fileprivate mutating func tryUnknownValues(in history: [JSONObject]) {
    for value in state.unknownValues(in: history) where !check(value, as: .other).isWrong { state.journal.keep(value) }
  }
}
