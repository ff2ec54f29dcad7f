internal import EngineAPI
internal import Primitives

extension MountedEngine.BoundRoute {
  private func isOutbound(_ operation: Operation) -> Bool {
    outboundOperations.contains(operation == .create ? .update : operation)
  }

  /// Logins can call out from their handlers, or wait in the node's queue for password hashes.
  func canWait(_ operation: Operation) -> Bool { isOutbound(operation) || traits.isSuperset(of: .login) }

  /// Runs non-blocking handlers on the request's fiber and all others on a separate thread. Lists and large bodies also
  /// use a thread, because they may take long.
  /// - Throws: 503 if the handler needs another system and too many requests are already waiting for other systems.
  func run(_ call: Call, isLong: Bool) throws -> Reply {
    if isOutbound(call.operation) {
      guard let reply = try Blocking.callOut({ try run(call).applyingFilter(of: call, on: self) }) else {
        throw EngineError.tooManyWaiting
      }
      return reply
    }
    let isQuick = traits.contains(.nonBlocking) || call.operation == .read && traits.contains(.pureReads)
    let isNonBlocking = isQuick && !call.operation.listsNames && call.nameFilter == nil && !isLong
    return isNonBlocking ? try run(call) : try Blocking.run { try run(call).applyingFilter(of: call, on: self) }
  }
}
