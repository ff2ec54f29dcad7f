package import Client
package import CommandFramework
internal import JSONText
package import Primitives
internal import Rotations

/// Replaces the value of a KV secret, after it has finished what an earlier run has left.
package struct SecretRotation {
  package struct Versions {
    /// 0 if there was none.
    package let old: Int64
    package let new: Int64
  }

  /// With that many keys that nobody has dealt with, only a person starts another rotation.
  private static let maxLeftovers: Int = 3

  let target: KVPath
  let client: APIClient
  let call: Invocation
  package var warn: (String) -> Void
  package var didRecordError: () -> Void = {}
  /// Returns its failures. Without declarations, the copies are left to a watch.
  package var updateCopies: () -> [String] = { [] }
  /// For a caller that deals with copies itself.
  package var ignoresCopies: Bool = false
  package var grace: TimeSpan = .zero
  /// For a leak: ends all grace periods, and takes over from another run.
  package var isUrgent: Bool = false
  /// Whether a JSON object of the program replaces fields that it lacks, too.
  package var replacesAllFields: Bool = false
  /// Of a declared rotation, as it is written.
  package var interval: String?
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
        // Another value would leave the copies behind again.
        if outcome == .rotated, !secret.copies.isEmpty, !isUrgent {
          try conclude(outcome, &secret)
          return Versions(old: secret.version - 1, new: secret.version)
        }
        // The interrupted request may still arrive, and would undo a further change.
        if outcome == .rotated, vendor.kind == .password, !isUrgent, let versions = secret.published {
          try conclude(outcome, &secret)
          return versions
        }
      }
      try conclude(begin(&secret), &secret)
      return secret.published ?? Versions(old: secret.version, new: secret.version)
    }
  }

  /// Does what is due, without waiting. It begins nothing while an earlier rotation is unfinished.
  /// - Returns: when to come back, and what was published.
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

  /// Nil if the secret has no value.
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
      // Without a check, no other system is known to be concerned.
      if error.status != 1 || vendor.checks, (try? lock.write(["error": .string(error.message)])) != nil {
        didRecordError()
      }
      if secret.journal.stage == nil { throw error }
      let advice =
        "The next run goes on with the recorded values. See: coffer kv rotation-status -values \(title)"
      throw CommandFailure(status: error.status, error.message + "\n" + advice)
    }
  }

  /// Nil if nothing is unfinished.
  private func resume(_ secret: inout RotatingSecret) throws(CommandFailure) -> Rotation.Outcome? {
    guard let stage = secret.journal.stage else { return nil }
    if stage != .creating, !secret.isOwn(secret.journal.new) {
      return .unfinished("the rotation of \(secret.journal.new.names.joined(separator: ", ")) is not finished")
    }
    if stage == .published, secret.data.holds(secret.journal.old) {
      try secret.setAside()
      return .undone("the secret has its old value again")
    }
    // The write of the secret and that of the journal are two requests.
    if stage != .creating, stage != .published, secret.data.holds(secret.journal.new) { try secret.notePublication() }
    return secret.journal.stage == nil ? .rotated : try run(&secret)
  }

  private func begin(_ secret: inout RotatingSecret) throws(CommandFailure) -> Rotation.Outcome {
    try secret.vendor.prepare(secret: secret.data)
    if secret.vendor.kind == .password, case let result = secret.create(), result != .accepted {
      return .undone(result.reason)
    }
    let outcome = try run(&secret)
    // Reports a lost answer at once.
    if secret.journal.stage == .creating { _ = try run(&secret) }
    // The old value may be dead, so consumers cannot wait for the next run.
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
