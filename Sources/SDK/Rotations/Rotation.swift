internal import Primitives

/// The state machine for one run of the protocol that replaces a credential of another system: record, change, verify,
/// publish, wait, revoke.
///
/// The machine has no I/O. A `RotationTarget` performs its steps, and can be interrupted at any of them. Each change to
/// the other system is recorded in a journal first, so the journal's stage tells the next run where to resume.
package struct Rotation: Sendable {
  /// How far an unfinished rotation has come. The raw values are stored in journals, so they must not change.
  package enum Stage: String, Sendable, CaseIterable {
    /// The rotation is requesting a new key, so the external system may have created one that is not in the rotation's
    /// journal.
    case creating
    /// The journal has the new credential, which may or may not work in the other system yet.
    case recorded
    /// The rotation's new key has failed verification, and may be revoked already. It must never be given to consumers.
    case discarding
    /// Consumers get the new credential, and the old one waits for its revocation.
    case published
  }

  package enum Kind: Sendable, Equatable {
    /// A password that a separate account, such as an administrator, sets. It can always be set again, so it is
    /// published even if it cannot be verified.
    case password
    /// A password that an account changes itself, so the current one is needed to set the next one.
    case ownPassword
    /// A key that the other system generates, such as an access key.
    case key(canRevoke: Bool)
  }

  package enum Value: Sendable { case old, new }

  package enum Step: Sendable, Equatable {
    case record(Stage)
    case create, sweep, apply, chooseAgain, awaitGrace, forget
    case verify(Value)
    case publish(unverifiedReason: String?)
    /// Precedes each revocation: only a key that is the rotation's own may be revoked.
    case claim(Value)
    case revoke(Value)
    case end(Outcome)
  }

  package enum Outcome: Sendable, Equatable {
    case rotated
    /// The other system has accepted the new password and consumers get it, but it could not be verified.
    case unverified(String)
    /// The rotation waits for the end of the grace period before it revokes the old credential.
    case waiting
    /// The rotation failed and was rolled back: the old credential stays in use, and the journal is empty.
    case undone(String)
    /// The rotation stopped midway. Both credentials are kept, so that the next run can resume from the journal.
    case unfinished(String)
  }

  package private(set) var step: Step
  private let kind: Kind
  private let revokesOld: Bool
  /// Whether this run resumes an earlier rotation, which may already have changed the other system.
  private let isResumed: Bool
  private var hasChosenAgain: Bool = false
  private var change: ChangeResult?
  private var verificationOfNew: Verification?
  private var revocation: ChangeResult?
  /// The outcome that this run of the rotation ends with, once it has emptied the rotation's journal.
  private var result: Outcome = .rotated

  /// Begins or resumes a rotation.
  /// - Parameter stage: the stage in the journal of an unfinished rotation, or nil to begin a new one.
  package init(_ kind: Kind, revokesOld: Bool = false, resuming stage: Stage?) {
    self.kind = kind
    self.revokesOld = revokesOld
    isResumed = stage != nil
    switch stage {
    case nil: if case .key = kind { step = .record(.creating) } else { step = .record(.recorded) }
    case .creating:
      step = .sweep
      result = .undone("the answer with the new key was lost")
    case .recorded: step = .verify(.new)
    case .discarding:
      step = .claim(.new)
      result = .undone("the new key did not work, and is revoked")
    case .published: step = .awaitGrace
    }
  }

  /// Advances the rotation after a step that only writes to its journal or to the store that consumers read.
  package mutating func stored() {
    switch (step, kind) {
    case (.record(.creating), _): step = .create
    case (.record(.discarding), _): step = .claim(.new)
    case (.record, .key): step = .verify(.new)
    case (.record, _): step = .apply
    case (.chooseAgain, _):
      step = .record(.recorded)
      hasChosenAgain = true
    case (.publish(let unverifiedReason), _):
      result = unverifiedReason.map(Outcome.unverified) ?? .rotated
      step = revokesOld ? .awaitGrace : .end(result)
    default: step = .end(result)
    }
  }

  package mutating func waited(isOver: Bool) { step = isOver ? .claim(.old) : .end(.waiting) }

  package mutating func claimed(isOwn: Bool) {
    guard case .claim(let value) = step else { return }
    step = isOwn ? .revoke(value) : .forget
    if !isOwn, value == .new { result = .undone("the new key did not work") }
  }

  package mutating func received(_ response: ChangeResult) {
    switch (step, response) {
    case (.revoke(let value), .accepted), (.revoke(let value), .notFound):
      revocation = response
      step = .verify(value)
    case (.revoke(let value), _): stop(revoking: value, response.reason)
    case (.sweep, .accepted): step = .forget
    case (.create, .accepted): step = .record(.recorded)
    case (.sweep, _), (.create, .unknown): step = .end(.unfinished(response.reason))
    case (.create, _): undo(response.reason)
    default: applied(response)
    }
  }

  private mutating func applied(_ response: ChangeResult) {
    change = response
    if verificationOfNew == .works {
      step = .publish(unverifiedReason: nil)
      return
    }
    switch response {
    case .accepted: step = .verify(.new)
    case .unknown: step = .end(.unfinished(response.reason))
    case _ where !isResumed: undo(response.reason)
    case .refused where !hasChosenAgain, .notFound where !hasChosenAgain: step = .verify(.old)
    default: step = .end(.unfinished(response.reason))
    }
  }

  package mutating func verified(_ verification: Verification) {
    guard case .verify(let value) = step else { return }
    if let revocation { return confirm(revocation, of: value, verification) }
    if value == .old { return decide(oldWorks: verification == .works) }
    verificationOfNew = verification
    switch (kind, verification) {
    // Set the new password again although it works: the interrupted rotation may have run only some of the statements
    // that change it.
    case (.password, .works) where change == nil: step = .apply
    case (_, .works): step = .publish(unverifiedReason: nil)
    case (.key(canRevoke: true), .wrong(let reason)):
      step = .record(.discarding)
      result = .undone("the new key did not work, and is revoked: \(reason)")
    case (.key, _): step = .end(.unfinished("the new value is not proven to work: \(verification.reason)"))
    // The external system may still execute the password change of an interrupted rotation, so the same password is set
    // again.
    default: step = change == nil ? .apply : .verify(.old)
    }
  }

  /// Chooses the next step after a login with the new password has failed, given whether the old one still works.
  private mutating func decide(oldWorks: Bool) {
    guard let change, let verification = verificationOfNew else { return }
    guard change == .accepted else {
      if oldWorks, verification.isRefusal { return undo(change.reason) }
      // A system with a password history refuses the password that it already has, so the refusal is ambiguous. Only
      // setting a different password shows which one is valid.
      step = kind == .password ? .chooseAgain : .end(.unfinished(change.reason))
      return
    }
    if kind == .password, !revokesOld, !oldWorks, !verification.isWrong {
      step = .publish(unverifiedReason: verification.reason)
      return
    }
    let old = oldWorks ? "the old one works and stays in use" : "both are kept"
    step = .end(
      .unfinished("the change was accepted, but a login with the new value fails; \(old): \(verification.reason)"))
  }

  private mutating func confirm(_ revocation: ChangeResult, of value: Value, _ verification: Verification) {
    if revocation.confirmsRevocation(verification) {
      step = .forget
      return
    }
    stop(
      revoking: value,
      revocation != .accepted ? revocation.reason : verification == .works ? "it still works" : verification.reason)
  }

  private mutating func stop(revoking value: Value, _ reason: String) {
    let subject: String = value == .old ? "the old key" : "the new key did not work, and"
    step = .end(.unfinished("\(subject) could not be revoked: \(reason)"))
  }

  private mutating func undo(_ reason: String) {
    step = .forget
    result = .undone(reason)
  }
}
