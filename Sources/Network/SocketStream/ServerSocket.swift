internal import Glibc
package import Primitives

/// Connects to a server within a time limit.
package enum ServerSocket {
  private enum State {
    case waiting
    case abandoned
    case ended(Result<Int32, SocketError>)
  }

  /// Returns a blocking socket, which the caller closes.
  ///
  /// - Parameter host: a name, or an address without brackets.
  package static func connect(
    to host: String, port: UInt16, access: OutboundAccess, until end: Deadline
  ) throws(SocketError) -> Int32 {
    let state = ConditionLocked(State.waiting)
    // The lookup of a name has no time limit, so it gets its own thread, which continues if it takes too long.
    let thread = BackgroundThread {
      let result: Result<Int32, SocketError>
      do throws(SocketError) {
        result = .success(try open(NameLookup.targets(host, port: port, access: access), until: end))
      } catch { result = .failure(error) }
      let isAwaited = state.update { state in
        if case .abandoned = state { return false }
        state = .ended(result)
        return true
      }
      if !isAwaited, case .success(let descriptor) = result { close(descriptor) }
    }
    guard let thread else { throw SocketError(.unreachable, "no thread is available") }
    thread.detach()
    let result = state.wait(atMost: end.remaining) { state -> Result<Int32, SocketError>? in
      if case .ended(let result) = state { result } else { nil }
    }
    if let result { return try result.get() }
    // It can have ended just now.
    let late = state.withLock { state -> Result<Int32, SocketError>? in
      if case .ended(let result) = state { return result }
      state = .abandoned
      return nil
    }
    guard let late else { throw .connectTimeout }
    return try late.get()
  }

  private static func open(_ addresses: [SystemAddress], until end: Deadline) throws(SocketError) -> Int32 {
    var failure: SocketError = .connectTimeout
    for (index, address) in addresses.enumerated() where !end.hasPassed {
      // An address that does not respond leaves time for the others.
      let share = TimeSpan(nanoseconds: end.remaining.nanoseconds / Int64(addresses.count - index))
      do throws(SocketError) { return try connect(.stream, to: address, until: Deadline(after: share)) } catch {
        failure = error
      }
    }
    throw failure
  }

  /// Returns a blocking socket, which the caller closes. A datagram socket only gets messages from this address.
  package static func connect(
    _ kind: SocketKind, to address: SystemAddress, until end: Deadline
  ) throws(SocketError) -> Int32 {
    let descriptor = socket(address.family, kind.type | Int32(SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    if descriptor < 0 { throw SocketError(.unreachable, code: errno) }
    do throws(SocketError) {
      var code = address.withPointer { Glibc.connect(descriptor, $0, $1) == 0 ? 0 : errno }
      if code == EINPROGRESS {
        guard end.wait(for: POLLOUT, on: descriptor) else { throw .connectTimeout }
        var size = socklen_t(MemoryLayout<Int32>.size)
        getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &code, &size)
      }
      if code != 0 { throw SocketError(.unreachable, code: code) }
      try setBlocking(descriptor, true)
      return descriptor
    } catch {
      close(descriptor)
      throw error
    }
  }

  static func setBlocking(_ descriptor: Int32, _ blocks: Bool) throws(SocketError) {
    let status = fcntl(descriptor, F_GETFL)
    guard status >= 0, fcntl(descriptor, F_SETFL, blocks ? status & ~O_NONBLOCK : status | O_NONBLOCK) == 0 else {
      throw SocketError(.unreachable, code: errno)
    }
  }
}
