internal import Primitives
internal import SealAPI
internal import SecretMemory

/// Adds a timeout to all calls of a seal. Each call runs on its own thread, and after the timeout the caller stops
/// waiting for it.
final class TimedSeal: Seal {
  private struct State {
    var runningCalls = 0
    var isAbandoned = false
  }

  static let limit = TimeSpan.seconds(10)
  /// Limits the number of threads that a seal that hangs can block.
  private static let maximumCalls = 4

  private let seal: any Seal
  private let limit: TimeSpan
  private let state = ConditionLocked(State())

  init(_ seal: any Seal, limit: TimeSpan = TimedSeal.limit) {
    self.seal = seal
    self.limit = limit
  }

  var type: String { seal.type }
  var credentialsEnd: Timestamp? { seal.credentialsEnd }
  var previousKeyID: String? { seal.previousKeyID }
  var keyFingerprint: [UInt8]? { seal.keyFingerprint }
  func recognizes(_ sealed: SealedKey) -> Bool { seal.recognizes(sealed) }
  func isRewrapDue(_ sealed: SealedKey) -> Bool { seal.isRewrapDue(sealed) }

  func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey {
    try call { seal throws(SealError) in try seal.wrap(key) }
  }

  func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes {
    try call { seal throws(SealError) in try seal.unwrap(sealed) }
  }

  func check() throws(SealError) { try call { seal throws(SealError) in try seal.check() } }

  func maintain() { _ = try? call { seal throws(SealError) in seal.maintain() } }

  /// Ends all waits and refuses further calls, because the server is stopping.
  func abandonCalls() { state.update { $0.isAbandoned = true } }

  var isAbandoned: Bool { state.withLock { $0.isAbandoned } }

  /// Lets the calls of a vendor's library end before the process does. SoftHSM rewrites its token's file at each login,
  /// and loses all keys if it is interrupted.
  func awaitLibraryCalls() {
    if type == "pkcs11" { _ = state.wait(atMost: limit) { $0.runningCalls == 0 ? true : nil } }
  }

  private func call<R: Sendable>(
    _ body: @escaping @Sendable (any Seal) throws(SealError) -> R
  ) throws(SealError) -> R {
    try state.withLock { state throws(SealError) in
      guard !state.isAbandoned else { throw .unavailable("the server is stopping") }
      guard state.runningCalls < Self.maximumCalls else {
        throw .unavailable("earlier calls of the seal have not ended yet")
      }
      state.runningCalls += 1
    }
    let response = Locked<Result<R, SealError>?>(nil)
    let seal = seal
    let state = state
    let thread = BackgroundThread {
      let result: Result<R, SealError>
      do throws(SealError) { result = .success(try body(seal)) } catch { result = .failure(error) }
      response.withLock { $0 = result }
      state.update { $0.runningCalls -= 1 }
    }
    guard let thread else {
      state.withLock { $0.runningCalls -= 1 }
      throw .unavailable("the system cannot create a thread to call the seal")
    }
    thread.detach()
    let result = state.wait(atMost: limit) { state -> Result<R, SealError>? in
      if let result = response.withLock({ $0 }) { return result }
      return state.isAbandoned ? .failure(.unavailable("the server is stopping")) : nil
    }
    guard let result else { throw .unavailable("the seal did not respond within \(limit.goDescription)") }
    return try result.get()
  }
}
