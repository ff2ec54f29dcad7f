package import Client
package import CommandFramework
internal import JSONText
package import Primitives
internal import Rotations

/// Rotates the value of a KV secret, after finishing any rotation that an earlier run left unfinished.
///
/// A run locks the secret's journal on the server, drives the `Rotation` state machine, and records a failure in the
/// journal. `rotate` is for commands, and waits for the grace period. `attend` is for `config apply -watch`: it does
/// only what is due, and returns when to call it again.
package struct SecretRotation {
  package struct Versions {
    /// The secret's version before the rotation, or 0 if the secret did not exist.
    package let old: Int64
    package let new: Int64
  }

  /// Once a secret's rotations have left this many keys unrevoked, or created but never received, scheduled rotations
  /// stop, and only a person can start one.
  private static let maxLeftovers: Int = 3

  let target: KVPath
  let client: APIClient
  let call: Invocation
  package var warn: (String) -> Void
  package var didRecordError: () -> Void = {}
  /// Updates the KV fields that the configuration files declare as copies of the rotated fields, and returns error
  /// messages. The default does nothing, which leaves that to `config apply -watch`.
  package var updateCopies: () -> [String] = { [] }
  /// Whether the rotation ignores that KV fields can be copies of each other. This is for a caller that handles the
  /// copies itself.
  package var ignoresCopies: Bool = false
  package var grace: TimeSpan = .zero
  /// Set when a secret has leaked: the rotation skips all grace periods, and takes the lock from any other run.
  package var isUrgent: Bool = false
  /// Whether the JSON object that the user's rotation program prints replaces the whole KV secret, so that fields it
  /// lacks are removed.
  package var replacesAllFields: Bool = false
  /// The interval of a rotation that a configuration file declares, as the file spells it, such as `30d`. Nil for other
  /// rotations.
  package var interval: String?
  /// Whether `attend` tries the stored value if nothing is due, because a restore may have brought back a revoked one.
  package var verifiesRestoredValue: Bool = false
  package var didVerifyValue: () -> Void = {}
  private(set) var isUnattended: Bool = false

  package init(target: KVPath, client: APIClient, call: Invocation) {
    self.target = target
    self.client = client
    self.call = call
    warn = { call.warn($0) }
  }

  private var title: String { target.address }

  package func rotate(with vendor: any Vendor) throws(CommandFailure) -> Versions {
    try session(vendor) { secret throws(CommandFailure) in
      if let outcome = try resume(&secret) {
        warn(outcome.failure.map { "An earlier rotation has failed: \($0)" } ?? "Finished an earlier rotation.")
        if outcome.isUnfinished { try secret.setAside() }
        if outcome == .rotated { try secret.lock?.write(["error": ""]) }
        // Stop after finishing the earlier rotation: another new value would again outdate the KV fields that copy the
        // rotated ones.
        if outcome == .rotated, !secret.copies.isEmpty, !isUrgent {
          try conclude(outcome, &secret)
          return Versions(old: secret.version - 1, new: secret.version)
        }
        // Do not change the password again: a delayed request of the interrupted rotation may still arrive, and would
        // set the earlier password again.
        if outcome == .rotated, vendor.kind == .password, !isUrgent, let versions = secret.published {
          try conclude(outcome, &secret)
          return versions
        }
      }
      try conclude(begin(&secret), &secret)
      return secret.published ?? Versions(old: secret.version, new: secret.version)
    }
  }

  /// Performs the rotation steps that are due, without waiting for a grace period. No new rotation begins while an
  /// earlier one is unfinished.
  /// - Returns: when to call this method again, and the secret's versions if a new value was published.
  package func attend(with vendor: any Vendor) throws(CommandFailure) -> (next: Timestamp, published: Versions?) {
    var unattended = self
    unattended.isUnattended = true
    let now = call.environment.clock.now()
    do throws(CommandFailure) {
      return try unattended.session(vendor) { secret throws(CommandFailure) in
        try secret.save()
        if let outcome = try resume(&secret) {
          try conclude(outcome, &secret)
        } else if try due() ?? now <= now || vendor.fields.allSatisfy({ secret.data[$0] == nil }) {
          if secret.version > 0, secret.data.isEmpty { throw .remote("The newest version of \(title) is deleted") }
          guard secret.journal.lost.count + secret.journal.kept.count < Self.maxLeftovers else {
            throw .remote("No further key is created, because \(secret.journal.leftover)")
          }
          try conclude(begin(&secret), &secret)
        } else if verifiesRestoredValue, vendor.checks {
          try secret.verifyRestored()
          didVerifyValue()
        }
        if let end = secret.journal.graceEnd { return (end, secret.published) }
        let next = try due() ?? now
        if secret.published != nil, next <= now {
          throw .remote("\(title) is still due. Check rotation_field and rotation_due_version in its custom metadata")
        }
        return (next, secret.published)
      }
    } catch {
      guard error == JournalLock.busy else { throw error }
      return (now + .seconds(30), nil)
    }
  }

  /// Asks the server when the next rotation is due. Returns nil if the secret has no value.
  private func due() throws(CommandFailure) -> Timestamp? {
    let status = try KVRotationStatusCommand.status(of: target, call, client)
    if status["due"]?.isNull == true { throw .remote("The rotation_interval of \(title) is not a time such as 90d") }
    return status["due"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
  }

  private func session<R>(
    _ vendor: any Vendor, _ body: (inout RotatingSecret) throws(CommandFailure) -> R
  ) throws(CommandFailure) -> R {
    let lock = try JournalLock(call, client, target, force: isUrgent)
    defer { lock?.release() }
    var secret = try RotatingSecret(self, vendor, lock)
    if let refusal = secret.refusal(ofCopyAmong: vendor.fields) { throw .remote(refusal) }
    if lock == nil {
      let cause = "This server keeps no journal of rotations, or the token may not read and update \(title)"
      if interval != nil { throw .remote(cause) }
      warn(cause + ". After an interruption or a failed check, the new value is lost.")
    }
    defer {
      if lock != nil, !secret.journal.leftover.isEmpty {
        warn("A key may still be valid: \(secret.journal.leftover). See: coffer kv rotation-status -values \(title)")
      }
    }
    do throws(CommandFailure) { return try body(&secret) } catch {
      guard let lock else { throw error }
      // A local error (exit status 1) is not recorded on the server if the rotation has no step that tests the
      // credential: no external system is known to be affected.
      if error.status != 1 || vendor.checks, (try? lock.write(["error": .string(error.message)])) != nil {
        didRecordError()
      }
      if secret.journal.stage == nil { throw error }
      let advice =
        "The next run goes on with the recorded values. See: coffer kv rotation-status -values \(title)"
      throw CommandFailure(status: error.status, error.message + "\n" + advice)
    }
  }

  /// Resumes the rotation that the journal records as unfinished. Returns nil if there is none.
  private func resume(_ secret: inout RotatingSecret) throws(CommandFailure) -> Rotation.Outcome? {
    guard let stage = secret.journal.stage else { return nil }
    if stage != .creating, !secret.isOwn(secret.journal.new) {
      return .unfinished("the rotation of \(secret.journal.new.names.joined(separator: ", ")) is not finished")
    }
    if stage == .published, secret.data.holds(secret.journal.old) {
      try secret.setAside()
      return .undone("the secret has its old value again")
    }
    // An earlier run may have published the value without recording that: secret and journal are separate writes.
    if stage != .creating, stage != .published, secret.data.holds(secret.journal.new) { try secret.notePublication() }
    return secret.journal.stage == nil ? .rotated : try run(&secret)
  }

  private func begin(_ secret: inout RotatingSecret) throws(CommandFailure) -> Rotation.Outcome {
    try secret.vendor.prepare(secret: secret.data)
    if secret.vendor.kind == .password, case let result = secret.create(), result != .accepted {
      return .undone(result.reason)
    }
    let outcome = try run(&secret)
    // If the response with the new key was lost, run the rotation's state machine again, so that the loss is recorded
    // and reported at once.
    if secret.journal.stage == .creating { _ = try run(&secret) }
    // If the response to a password change was lost, resume at once: the old password may no longer work, so consumers
    // cannot wait for the next run.
    return secret.hasLostResponse && secret.journal.stage == .recorded ? try run(&secret) : outcome
  }

  private func run(_ secret: inout RotatingSecret) throws(CommandFailure) -> Rotation.Outcome {
    let rotation = Rotation(secret.vendor.kind, revokesOld: secret.vendor.revokes, resuming: secret.journal.stage)
    do { return try rotation.run(&secret) } catch { throw error as? CommandFailure ?? .remote("\(error)") }
  }

  private func conclude(_ outcome: Rotation.Outcome, _ secret: inout RotatingSecret) throws(CommandFailure) {
    if let reason = outcome.failure {
      if secret.hasNoValue, interval == nil { throw .local(reason) }
      let isPublished = secret.journal.stage == .published
      throw .remote(isPublished ? "The new value is published, but \(reason)" : "No new value was published: \(reason)")
    }
    if case .unverified(let reason) = outcome {
      throw .remote("The new value was accepted and is published, but it is unproven: \(reason)")
    }
    if outcome == .rotated {
      if let lag = secret.lagOfCopies() { throw .remote(lag) }
      try secret.revokeKept()
      try secret.verifyPublished()
    }
    try secret.lock?.write(["error": ""])
  }
}

extension KVPath {
  package init(rotating path: String, mount: String = "", _ call: Invocation, _ client: APIClient)
    throws(CommandFailure)
  {
    try self.init(call, client, mount: mount, argument: path)
    guard isVersioned else { throw .remote("KV engine mount must be version 2 for rotation: \(path)") }
  }
}
