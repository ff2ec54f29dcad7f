internal import Primitives

/// A credential with its journal, its store and its system. A thrown error ends the run as a crash would.
package protocol RotationTarget {
  /// Writes the stage and the new value durably.
  mutating func record(_ stage: Rotation.Stage) throws
  mutating func verify(_ value: Rotation.Value) throws -> Verification
  /// Gives consumers the new value. In the same write, the journal becomes empty, or `published` if the old value is to
  /// be revoked.
  mutating func publish(unverifiedReason: String?) throws
  /// Empties the journal.
  mutating func forget() throws

  // For passwords.
  mutating func apply() throws -> ChangeResult
  mutating func chooseAgain() throws

  // For keys.
  mutating func create() throws -> ChangeResult
  /// Revokes the key of an interrupted creation, or else reports durably that there may be one.
  mutating func sweep() throws -> ChangeResult
  /// False if the grace period lasts, and a later run has to go on.
  mutating func awaitGrace() throws -> Bool
  mutating func revoke(_ value: Rotation.Value) throws -> ChangeResult
}

extension RotationTarget {
  private static var unsupported: ChangeResult { .unavailable("this kind of credential has no such step") }

  package func apply() -> ChangeResult { Self.unsupported }
  package func chooseAgain() {}
  package func create() -> ChangeResult { Self.unsupported }
  package func sweep() -> ChangeResult { Self.unsupported }
  package func awaitGrace() -> Bool { true }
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
    case .record(let stage): try target.record(stage)
    case .chooseAgain: try target.chooseAgain()
    case .publish(let unverifiedReason): try target.publish(unverifiedReason: unverifiedReason)
    case .forget: try target.forget()
    }
    stored()
  }
}
