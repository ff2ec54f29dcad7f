internal import Primitives

/// Performs the steps of a `Rotation` for one credential: on its journal, on the store that consumers read, and on the
/// system that accepts the credential. A thrown error ends the run as a crash would.
package protocol RotationTarget {
  /// Writes the stage and the new credential durably to the rotation's journal.
  mutating func record(_ stage: Rotation.Stage) throws
  mutating func verify(_ value: Rotation.Value) throws -> Verification
  /// Gives consumers the new credential. The same write must empty the journal, or set its stage to `published` if the
  /// old credential is still to be revoked. A target that needs two writes must detect a crash between them.
  mutating func publish(unverifiedReason: String?) throws
  /// Empties the journal, which ends the rotation.
  mutating func forget() throws

  // Only rotations of passwords use the next two methods, which set a password and choose another one.
  mutating func apply() throws -> ChangeResult
  mutating func chooseAgain() throws

  // Only rotations of keys use the remaining methods, which create keys and revoke them.
  mutating func create() throws -> ChangeResult
  /// Revokes the key that an interrupted creation may have left behind, or else reports durably that one may exist.
  mutating func sweep() throws -> ChangeResult
  /// Returns whether the old key's grace period is over. If it is not, a later run has to resume the rotation.
  mutating func awaitGrace() throws -> Bool
  /// Returns whether the rotation may revoke the key. If not, `forget` follows, and must not hide a valid key.
  mutating func claim(_ value: Rotation.Value) throws -> Bool
  mutating func revoke(_ value: Rotation.Value) throws -> ChangeResult
}

extension RotationTarget {
  private static var unsupported: ChangeResult { .unavailable("this kind of credential has no such step") }

  package func apply() -> ChangeResult { Self.unsupported }
  package func chooseAgain() {}
  package func create() -> ChangeResult { Self.unsupported }
  package func sweep() -> ChangeResult { Self.unsupported }
  package func awaitGrace() -> Bool { true }
  package func claim(_ value: Rotation.Value) -> Bool { true }
  package func revoke(_ value: Rotation.Value) -> ChangeResult { Self.unsupported }
}

extension Rotation {
  package func run(_ target: inout some RotationTarget) throws -> Outcome {
    var rotation = self
    while true {
      if case .end(let outcome) = rotation.step { return outcome }
      try rotation.performStep(&target)
    }
  }

  private mutating func performStep(_ target: inout some RotationTarget) throws {
    switch step {
    case .end: return
    case .create: return received(try target.create())
    case .sweep: return received(try target.sweep())
    case .apply: return received(try target.apply())
    case .revoke(let value): return received(try target.revoke(value))
    case .verify(let value): return verified(try target.verify(value))
    case .awaitGrace: return waited(isOver: try target.awaitGrace())
    case .claim(let value): return claimed(isOwn: try target.claim(value))
    case .record(let stage): try target.record(stage)
    case .chooseAgain: try target.chooseAgain()
    case .publish(let unverifiedReason): try target.publish(unverifiedReason: unverifiedReason)
    case .forget: try target.forget()
    }
    stored()
  }
}
