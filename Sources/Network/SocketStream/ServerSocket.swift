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
  /// - Parameters:
  ///   - host: a name, or an address without brackets.
  ///   - end: in monotonic nanoseconds.
  package static func connect(to host: String, port: UInt16, until end: UInt64) throws(SocketError) -> Int32 {
    let state = ConditionLocked(State.waiting)
    // The lookup of a name has no time limit, so it gets its own thread, which continues if it takes too long.
    let thread = BackgroundThread {
      let result: Result<Int32, SocketError>
      do throws(SocketError) { result = .success(try open(host, port, until: end)) } catch { result = .failure(error) }
      let isAwaited = state.update { state in
        if case .abandoned = state { return false }
        state = .ended(result)
        return true
      }
      if !isAwaited, case .success(let descriptor) = result { close(descriptor) }
    }
    guard let thread else { throw SocketError(.unreachable, "no thread is available") }
    thread.detach()
    let result = state.wait(atMost: .until(end)) { state -> Result<Int32, SocketError>? in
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

  private static func open(_ host: String, _ port: UInt16, until end: UInt64) throws(SocketError) -> Int32 {
    var hints = addrinfo()
    hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    var list: UnsafeMutablePointer<addrinfo>?
    let code = getaddrinfo(host, String(port), &hints, &list)
    guard code == 0, let list else {
      let reason = gai_strerror(code).map { String(cString: $0) } ?? "unknown host"
      throw SocketError(.unreachable, reason)
    }
    defer { freeaddrinfo(list) }
    let addresses = Array(sequence(first: list, next: { $0.pointee.ai_next }))
    var failure = SocketError.connectTimeout
    for (index, address) in addresses.enumerated() {
      // An address that does not respond leaves time for the others.
      let now = WallClock.monotonicNanoseconds()
      guard now < end else { break }
      let share = (end - now) / UInt64(addresses.count - index)
      do throws(SocketError) { return try open(address.pointee, until: now + share) } catch { failure = error }
    }
    throw failure
  }

  private static func open(_ address: addrinfo, until end: UInt64) throws(SocketError) -> Int32 {
    func failure(_ code: Int32) -> SocketError {
      SocketError(.unreachable, String(cString: strerror(code)))
    }
    let flags = Int32(SOCK_CLOEXEC.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
    let descriptor = socket(address.ai_family, address.ai_socktype | flags, 0)
    if descriptor < 0 { throw failure(errno) }
    do throws(SocketError) {
      if Glibc.connect(descriptor, address.ai_addr, address.ai_addrlen) != 0 {
        guard errno == EINPROGRESS else { throw failure(errno) }
        var entry = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        while true {
          let left = TimeSpan.until(end)
          let count = left > .zero ? poll(&entry, 1, Int32(clamping: left.nanoseconds / 1_000_000 + 1)) : 0
          if count > 0 { break }
          if count == 0 { throw SocketError.connectTimeout }
          if errno != EINTR { throw failure(errno) }
        }
        var code: Int32 = 0
        var size = socklen_t(MemoryLayout<Int32>.size)
        getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &code, &size)
        if code != 0 { throw failure(code) }
      }
      let status = fcntl(descriptor, F_GETFL)
      guard status >= 0, fcntl(descriptor, F_SETFL, status & ~O_NONBLOCK) == 0 else { throw failure(errno) }
      return descriptor
    } catch {
      close(descriptor)
      throw error
    }
  }
}

extension TimeSpan {
  /// The time from now to `end`, in monotonic nanoseconds. Not negative.
  package static func until(_ end: UInt64) -> TimeSpan {
    let now = WallClock.monotonicNanoseconds()
    return TimeSpan(nanoseconds: end > now ? Int64(clamping: end - now) : 0)
  }
}
