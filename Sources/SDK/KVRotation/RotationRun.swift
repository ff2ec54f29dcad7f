internal import JSONText
internal import Primitives
internal import Rotations

/// The state machine of one run. It resumes the unfinished rotation, decides whether a new one begins, and tidies up.
/// The step `advance` hands over to `Rotation`, the state machine that creates, publishes and revokes one value.
///
/// It has no I/O: `SecretRotation` performs each step, and reports the result. docs/internals/rotation-states.md
/// draws both machines.
struct RotationRun {
  enum Step: Equatable {
    case warn(String)
    /// Gives up the unfinished rotation.
    case setAside
    /// Checks and records a publication that an earlier run did not record: secret and journal are separate writes.
    case notePublication
    /// Lets the vendor refuse a secret that lacks what its steps need.
    case prepare
    case checkStored
    /// Tries the known values that the secret has lost. Those that may be valid become leftovers.
    case checkVanished
    /// Tries the values that people have stored and replaced since the last rotation. Valid ones become leftovers.
    case checkEarlierVersions
    /// Tests the check itself, with a value that cannot be valid.
    case checkRandom
    case adopt
    /// Chooses a new password.
    case generate
    /// Runs `Rotation` from the journal's stage until it ends.
    case advance
    case awaitCopies
    /// Revokes the leftovers that are the rotation's own, and tries the others.
    case revokeLeftovers
    /// Tries the leftovers, which a person may have revoked.
    case checkLeftovers
    /// Records the result of a watch's check.
    case recordCheck
    case clearFailure
    case fail(RotationError)
  }

  private enum Phase: Equatable {
    case resuming
    /// A new rotation. `isRepeated` once `Rotation` has been run again after a lost response.
    case rotating(isRepeated: Bool)
    case verifying
  }

  private var phase: Phase = .resuming
  private var steps: [Step] = []

  /// Returns the step to perform, or nil when the run is over. Some steps have a result, which the methods below take.
  mutating func next() -> Step? { steps.isEmpty ? nil : steps.removeFirst() }

  init(_ state: RotationState, now: Timestamp) {
    let journal = state.journal
    switch journal.stage {
    case nil: chooseWork(state, now: now)
    case .creating: steps = [.advance]
    case _ where !state.vendor.concerns(journal.new):
      let fields = journal.new.names.joined(separator: ", ")
      resumed(.unfinished("the rotation of \(fields) is not finished"), state, now: now)
    case .published where !journal.old.hasOnlyNulls && state.data.holds(journal.old):
      resumed(.undone("the secret has its old value again"), state, now: now)
      steps.insert(.setAside, at: 0)
    case .published: steps = [.advance]
    // A run revokes its new key if that seems not to be recorded, and only a check could tell whether it has.
    case .recorded
    where state.vendor.check == .absent && !journal.needsCheck && journal.origin(of: journal.new) == .own
      && !state.data.holds(journal.new):
      resumed(.unfinished("its new key may be revoked already"), state, now: now)
    case .recorded, .discarding: steps = state.data.holds(journal.new) ? [.notePublication] : [.advance]
    }
  }

  // MARK: Results of steps

  mutating func notedPublication(_ state: RotationState, now: Timestamp) {
    guard state.journal.stage == nil else {
      steps = [.advance]
      return
    }
    let isVerified = state.storedVerification == .works
    resumed(isVerified ? .rotated : .unverified("it fails its check"), state, now: now)
  }

  /// - Parameter hasLostResponse: whether it is unknown if the vendor has set the new password.
  mutating func advanced(to outcome: Rotation.Outcome, hasLostResponse: Bool, _ state: RotationState, now: Timestamp) {
    if phase == .resuming { return resumed(outcome, state, now: now) }
    // After a lost response, resume at once. A lost key has to be reported, and the old password may be dead.
    let stage = state.journal.stage
    guard phase == .rotating(isRepeated: false), stage == .creating || stage == .recorded && hasLostResponse else {
      return conclude(outcome, state, now: now)
    }
    phase = .rotating(isRepeated: true)
    steps = [.advance]
  }

  mutating func checkedStored(_ state: RotationState) {
    guard let verification = state.storedVerification else { return }
    if phase == .verifying {
      let isNew = state.journal.stage == nil && state.canAdopt(state.data.value(of: state.vendor.fields))
      if isNew { steps = [.checkVanished] + Self.randomCheck(state) + [.adopt, .checkLeftovers, .recordCheck] }
      return
    }
    if verification == .works || state.mode.isForced { return }
    // The check can be repeated and `create` cannot, so an outage has to show here.
    guard verification.isRefusal else { return fail("Nothing was changed: \(verification.reason)") }
    // Without a revocation, the new value ends the old one at once. A faulty check would then keep it from consumers.
    if !state.vendor.revokes {
      fail(
        "Nothing was changed, because the current value fails the check: \(verification.reason). Correct the check, or "
          + "replace a dead value with: \(state.vendor.forcingCommand)")
    }
  }

  mutating func checkedRandom(_ verification: Verification, _ state: RotationState) {
    if verification == .works {
      return fail(
        "Nothing was changed, because the check also accepts a random value. Make it a request that needs the key")
    }
    // With no stored value to try, this is the only sign of an outage.
    if !verification.isWrong, !state.hasValue, !state.mode.isForced {
      fail("Nothing was changed: \(verification.reason)")
    }
  }

  /// - Parameter previous: the check before this one.
  mutating func recordedCheck(after previous: RotationJournal.Check?, _ state: RotationState) {
    guard let verification = state.storedVerification, verification != .works else {
      steps = previous?.hasFailed == true ? [.clearFailure] : []
      return
    }
    guard verification.isRefusal else { return fail("The stored value could not be checked: \(verification.reason)") }
    let isRestored = state.mode.watch?.restoreID != previous?.restoreID ?? ""
    fail(
      isRestored
        ? "The value that the restore has brought back fails the check (\(verification.reason)). Rotate it, and revoke "
          + "newer keys at the vendor"
        : "The stored value fails the check (\(verification.reason)). Store a valid one, or rotate it")
  }

  // MARK: Decisions

  private mutating func resumed(_ outcome: Rotation.Outcome, _ state: RotationState, now: Timestamp) {
    if state.mode.watch != nil { return conclude(outcome, state, now: now) }
    let warning: Step = .warn(
      outcome.failure.map { "An earlier rotation has failed: \($0)" } ?? "Finished an earlier rotation.")
    // Another new value would outdate the copies again. And a delayed request of the interrupted rotation could still
    // set its password after the next one.
    if outcome == .rotated, !state.mode.isUrgent, state.hasCopies || state.vendor.kind == .password {
      conclude(outcome, state, now: now)
      return steps.insert(warning, at: 0)
    }
    // The command was asked for a new value, and the resumed one may be old by now.
    begin(state, givingUp: outcome.isUnfinished)
    steps = [warning] + (outcome == .rotated ? [.clearFailure] : []) + steps
  }

  /// Decides what a run does when no rotation is unfinished.
  private mutating func chooseWork(_ state: RotationState, now: Timestamp) {
    guard let watch = state.mode.watch else { return begin(state) }
    guard watch.beginsRotations, state.isRotationDue(at: now) else { return verifyIfDue(state, now: now) }
    if state.secret.number > 0, state.data.isEmpty { return fail("The newest version of the secret is deleted") }
    if let objection = state.objectionToFurtherValue { return fail(objection) }
    begin(state)
  }

  /// - Parameter givingUp: whether an unfinished rotation has to make way. That comes after all checks, because it may
  ///   have the only value that works.
  private mutating func begin(_ state: RotationState, givingUp: Bool = false) {
    phase = .rotating(isRepeated: false)
    let vendor = state.vendor
    steps = [.prepare]
    if vendor.isDeclared, !vendor.revokes, !state.hasValue, !state.mode.isForced {
      let text =
        "Nothing was changed, because the secret has no \(vendor.fields.joined(separator: ", ")). If consumers have no "
        + "value from another place, create the first one with: \(vendor.forcingCommand)"
      return fail(text)
    }
    if vendor.followsValues {
      steps += (state.hasValue ? [.checkStored] : []) + [.checkVanished] + Self.randomCheck(state) + [.adopt]
      if vendor.check == .request { steps.append(.checkEarlierVersions) }
    }
    steps += (givingUp ? [.setAside] : []) + (vendor.kind == .password ? [.generate] : []) + [.advance]
  }

  private static func randomCheck(_ state: RotationState) -> [Step] {
    state.vendor.check == .request ? [.checkRandom] : []
  }

  /// A watch's check only reports, because an administrator may have changed the credential on purpose.
  private mutating func verifyIfDue(_ state: RotationState, now: Timestamp) {
    phase = .verifying
    if state.mode.watch?.verifies != true {
      steps = [.checkVanished]
    } else if state.nextCheck(at: now) <= now {
      steps = [.checkStored, .checkVanished, .checkLeftovers, .recordCheck]
    } else {
      steps = []
    }
  }

  private mutating func conclude(_ outcome: Rotation.Outcome, _ state: RotationState, now: Timestamp) {
    switch outcome {
    case .rotated:
      steps =
        [.awaitCopies]
        + (state.vendor.revokes ? [.checkVanished, .revokeLeftovers] : [.checkLeftovers, .checkVanished]) + [
          .clearFailure
        ]
    case .waiting:
      // The failure of a check lasts until the next one passes.
      let isFailing = state.journal.lastCheck?.hasFailed == true
      verifyIfDue(state, now: now)
      if !isFailing { steps.insert(.clearFailure, at: 0) }
    case .unverified(let reason): fail("The new value was accepted and is published, but it is unproven: \(reason)")
    case .unfinished(let reason) where state.journal.stage == .published:
      fail("The new value is published, but \(reason)")
    case .undone(let reason), .unfinished(let reason): fail("No new value was published: \(reason)")
    }
  }

  /// A run that cannot rotate still reports the keys that the secret has lost.
  private mutating func fail(_ text: String) {
    steps = (phase == .verifying ? [] : [.checkVanished]) + [.fail(.failed(text))]
  }
}
