internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Exclusive access to the journal of a secret. The server ends it ten seconds after the last sign of life.
final class JournalLock {
  private static let pauseBetweenSigns: TimeSpan = .seconds(2)
  private static let longestWait: Int = 30

  private let call: Invocation
  private let client: APIClient
  private let path: String
  private let runner: String
  private let isOver: ConditionLocked<Bool> = ConditionLocked(false)
  private var heartbeat: BackgroundThread?

  static let busy: CommandFailure = .remote("Another run is rotating this secret, so this one has changed nothing")

  /// Nil if the server keeps no journals, as Vault, or not for this token.
  /// - Parameter force: stops another run at its next step.
  init?(_ call: Invocation, _ client: APIClient, _ target: KVPath, force: Bool) throws(CommandFailure) {
    self.call = call
    self.client = client
    path = target.api("rotation-journal")
    runner = call.environment.random.uuid()
    var seen: JSONValue?
    for _ in 0..<Self.longestWait {
      let response: JSONObject
      do throws(APIError) { response = try send(["lock": force ? "force" : "take"]) } catch {
        if [403, 404].contains(error.status) { return nil }
        response = try call.attempt("Error locking \(path)") { () throws(APIError) in throw error }
      }
      if response["has_lock"] == true {
        if seen == nil || response["was_released"] == false {
          keepAlive()
          return
        }
        release()
        break
      }
      // The lock of a run that was killed does not move.
      if let seen, seen != response["held_until"] { break }
      seen = response["held_until"]
      call.environment.sleep(.seconds(1))
    }
    throw Self.busy
  }

  func read() throws(CommandFailure) -> RotationJournal {
    try RotationJournal(
      call.attempt("Error reading \(path)") { () throws(APIError) in
        try client.sendVerified(APIRequest("GET", path)).data?["journal"] ?? .null
      })
  }

  /// Outlasts an election or a restart, because the fields may have the only copy of a key.
  func write(_ fields: JSONObject) throws(CommandFailure) {
    for attempt in 0...Self.longestWait {
      let response: JSONObject
      do throws(APIError) { response = try send(fields) } catch {
        let isTransient = error.status.map { $0 >= 500 || $0 == 429 } ?? true
        guard isTransient, attempt < Self.longestWait else { throw .remote("Error writing \(path): \(error)") }
        call.environment.sleep(.seconds(1))
        continue
      }
      guard response["has_lock"] == true else {
        throw .remote("Another run has taken over the rotation of this secret")
      }
      return
    }
  }

  func release() {
    isOver.update { $0 = true }
    heartbeat?.join()
    heartbeat = nil
    _ = try? send(["lock": "release"])
  }

  private func send(_ fields: JSONObject) throws(APIError) -> JSONObject {
    try client.sendVerified(APIRequest("PUT", path, body: fields.with(["runner": .string(runner)]))).data ?? [:]
  }

  private func keepAlive() {
    // The thread only reads constants, and ends before the lock does.
    nonisolated(unsafe) let lock = self
    heartbeat = BackgroundThread {
      while lock.isOver.wait(atMost: Self.pauseBetweenSigns, until: { $0 ? true : nil }) == nil {
        _ = try? lock.send([:])
      }
    }
  }
}
