package import Client
package import CommandFramework
package import JSONText
package import KVRotation
internal import Primitives

/// Runs a `SecretRotation` for a command: takes the journal's lock, and turns errors into messages and exit statuses.
package struct RotationSession {
  let target: KVPath
  let client: APIClient
  let call: Invocation
  /// The `{{run.id}}` of a key that this run creates.
  package let runID: String
  /// What the server records about a rotation that a file declares. Such a rotation needs the journal.
  package var declaration: JSONObject = [:]
  /// Updates the copies that the files declare, and returns error messages. By default, that is left to the watch.
  package var updateCopies: () -> [String] = { [] }
  package var referringObjects: [ReferringObject] = []
  package var warn: (String) -> Void

  package struct Failure: Error {
    package let error: RotationError
    /// Whether the server lists it as a problem.
    package var isReported: Bool = false
    var advice: String = ""

    package var forCommand: CommandFailure {
      if case .noValue(let reason) = error { return .local(reason + advice) }
      return .remote(error.description + advice)
    }
  }

  package init(target: KVPath, client: APIClient, call: Invocation) {
    self.target = target
    self.client = client
    self.call = call
    runID = Hex.encode(call.environment.random.bytes(4))
    warn = { call.warn($0) }
  }

  /// The command that prints the leftovers.
  package var statusCommand: String {
    let namespace = client.configuration.namespace
    let flag = namespace.isEmpty ? "" : "-namespace=\(PlainText.shellWord(namespace)) "
    return "coffer kv rotation-status -values \(flag)\(PlainText.shellWord(target.address))"
  }

  /// Returns the finished run.
  package func rotate(with vendor: any Vendor, _ mode: RotationMode) throws(CommandFailure) -> SecretRotation {
    do throws(Failure) { return try run(with: vendor, mode) } catch { throw error.forCommand }
  }

  package func run(with vendor: any Vendor, _ mode: RotationMode) throws(Failure) -> SecretRotation {
    var lock: JournalLock?
    defer { lock?.release() }
    var rotation: SecretRotation
    do throws(RotationError) {
      try refuseAPISpelling()
      lock = try JournalLock(call, client, target, force: mode.isUrgent)
      if lock == nil { try goOnWithoutJournal() }
      // In an emergency, the old value must end, whichever server serves it.
      if lock?.isServerPaused == true, mode != .emergency { throw .failed(Self.pausedServer) }
      rotation = try SecretRotation(vendor, ServerRotationStore(self, lock), mode, environment)
    } catch { throw Failure(error: error) }
    defer {
      if lock != nil, !rotation.journal.leftover.isEmpty {
        warn("A key may still be valid: \(rotation.journal.leftover). See: \(statusCommand)")
      }
    }
    do throws(RotationError) { try rotation.run() } catch {
      let resumes = lock != nil && rotation.journal.stage != nil
      throw Failure(
        error: error, isReported: rotation.hasReportedFailure,
        advice: resumes ? "\nThe next run goes on with the recorded values. See: \(statusCommand)" : "")
    }
    return rotation
  }

  private func refuseAPISpelling() throws(RotationError) {
    let problem: String?
    do throws(APIError) { problem = try target.spellingProblem(of: target.key, client) } catch {
      throw .store("Error looking for \(target.address): \(error)")
    }
    if let problem { throw .failed(problem) }
  }

  private static let pausedServer: String =
    "This server is paused, and the one that has taken over would go on serving the old value. Rotate there, or stop "
    + "that one and resume this one. See: coffer doctor"

  private func goOnWithoutJournal() throws(RotationError) {
    let cause = JournalLock.absence(target)
    if !declaration.isEmpty { throw .store(cause) }
    warn(cause + ". After an interruption or a failed check, the new value is lost.")
  }

  private var environment: SecretRotation.Environment {
    let clock = call.environment.clock
    return SecretRotation.Environment(
      clock: clock, random: call.environment.random, runID: runID,
      wait: { end in
        if call.environment.isErrorTerminal {
          warn("The new value is published. The old one is revoked at \(end.rfc3339).")
        }
        call.environment.sleep(end - clock.now())
      }, warn: warn)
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
