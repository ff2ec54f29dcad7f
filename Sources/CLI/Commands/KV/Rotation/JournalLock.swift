internal import Client
internal import CommandFramework
internal import JSONText
internal import KVRotation
internal import Primitives

/// A lock on the server that gives one run exclusive access to the rotation journal of a KV secret.
///
/// A background thread sends heartbeats, and the server ends the lock ten seconds after the last one. Each write of the
/// journal fails if another run has taken the lock over.
final class JournalLock {
  private static let pauseBetweenHeartbeats: TimeSpan = .seconds(2)
  private static let maxSecondsToWait: Int = 30
  /// A watch has the lock for a moment at each of its visits. A run that renews it for longer is rotating.
  private static let secondsOfVisit: Int = 3

  private let client: APIClient
  private let path: String
  private let runner: String
  private let isOver: ConditionLocked<Bool> = ConditionLocked(false)
  private var heartbeat: BackgroundThread?
  /// Whether another server of the cluster has taken over.
  private(set) var isServerPaused: Bool = false

  /// Takes the lock. If another run has it, waits for that run's end or for the lock's expiry, in case it was killed.
  /// Returns nil if the server keeps no journals (Vault does not), or if the token may not use the journal.
  /// - Parameter force: takes the lock from another run, which then stops at its next step.
  init?(_ call: Invocation, _ client: APIClient, _ target: KVPath, force: Bool) throws(RotationError) {
    self.client = client
    path = target.api("rotation-journal")
    runner = call.environment.random.uuid()
    var seen: (expiry: JSONValue?, version: JSONValue?)?
    for second in 0..<Self.maxSecondsToWait {
      let response: JSONObject
      do throws(APIError) { response = try send(["lock": force ? "force" : "take"]) } catch {
        if [403, 404].contains(error.status) { return nil }
        throw .store("Error locking \(path): \(error)")
      }
      if response["has_lock"] == true {
        // If the other run has published a value and has ended, its work is not done twice.
        if let seen, seen.version != response["current_version"], response["was_released"] == true {
          release()
          break
        }
        isServerPaused = response["paused"] == true
        keepAlive()
        return
      }
      seen = seen ?? (response["held_until"], response["current_version"])
      if second >= Self.secondsOfVisit, seen?.expiry != response["held_until"] { break }
      call.environment.sleep(.seconds(1))
    }
    throw .busy
  }

  /// Says why `init` has returned nil.
  static func absence(_ target: KVPath) -> String {
    "This server keeps no journal of rotations, or the token may not read and update both \(target.api("data")) and "
      + target.api("rotation-journal")
  }

  func read() throws(APIError) -> JSONValue {
    try client.sendVerified(APIRequest("GET", path)).data?["journal"] ?? .null
  }

  /// Returns false if another run has taken the lock over, and nothing was written.
  func write(_ fields: JSONObject) throws(APIError) -> Bool { try send(fields)["has_lock"] == true }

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
      while lock.isOver.wait(atMost: Self.pauseBetweenHeartbeats, until: { $0 ? true : nil }) == nil {
        _ = try? lock.send([:])
      }
    }
  }
}
