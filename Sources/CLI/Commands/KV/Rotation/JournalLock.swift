internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// A lock on the server that gives one run exclusive access to the rotation journal of a KV secret.
///
/// A background thread sends heartbeats, and the server ends the lock ten seconds after the last one. A run that finds
/// the lock taken waits for it to expire, in case its owner was killed, but gives up if the owner renews or releases
/// it. Each write of the journal fails if another run has taken the lock over.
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

  /// Takes the lock on a secret's rotation journal. Returns nil if the server keeps no journals (Vault does not), or if
  /// the token may not use the journal.
  /// - Parameter force: takes the lock from another run, which then stops at its next step.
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
      // If the expiry of the rotation's lock has moved, the run that has the lock is alive, so stop waiting. A killed
      // run would not renew the lock.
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

  /// Writes to the rotation journal. Transient failures, as during an election or a restart, are retried, because the
  /// fields may contain the only copy of a new key.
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
    // Sharing the lock object with the thread that renews the lock is safe: that thread only reads its constants, and
    // `release` joins the thread.
    nonisolated(unsafe) let lock = self
    heartbeat = BackgroundThread {
      while lock.isOver.wait(atMost: Self.pauseBetweenSigns, until: { $0 ? true : nil }) == nil {
        _ = try? lock.send([:])
      }
    }
  }
}
