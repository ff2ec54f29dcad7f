internal import Glibc
internal import Primitives
internal import SecretMemory

/// Copies a program's standard output and standard error to those of this process, without the secrets.
struct MaskedOutput {
  private struct Stream {
    let source: Int32
    let target: Int32
    var mask: OutputMask
    var isOpen = true
    var failure: Int32?

    /// After a failed write, the program's next write fails, too.
    mutating func copy(_ bytes: ArraySlice<UInt8>) {
      write(mask.mask(bytes))
      if failure != nil { finish() }
    }

    mutating func finish() {
      guard isOpen else { return }
      if failure == nil { write(mask.finish()) }
      isOpen = false
      close(source)
    }

    private mutating func write(_ bytes: [UInt8]) {
      var rest = bytes[...]
      while !rest.isEmpty, failure == nil {
        let count = rest.withUnsafeBytes { Glibc.write(target, $0.baseAddress, $0.count) }
        if count > 0 {
          rest = rest.dropFirst(count)
        } else if count < 0, errno == EAGAIN {
          // Another program has made the shared descriptor non-blocking.
          var wanted = pollfd(fd: target, events: Int16(POLLOUT), revents: 0)
          _ = poll(&wanted, 1, MaskedOutput.pollInterval)
        } else if count == 0 || errno != EINTR {
          failure = count == 0 ? EIO : errno
        }
      }
    }
  }

  /// In milliseconds.
  private static let pollInterval: Int32 = 200

  /// For the program.
  let standardOutput: Int32
  let standardError: Int32
  private let sources: (Int32, Int32)
  private let secrets: [SecretBytes]

  init(_ secrets: [SecretBytes]) throws(ChildProcessError) {
    self.secrets = secrets
    var output: [Int32] = [0, 0]
    var error: [Int32] = [0, 0]
    guard pipe(&output) == 0 else { throw ChildProcessError("no pipe: \(SystemError.goText(errno))") }
    guard pipe(&error) == 0 else {
      output.forEach { close($0) }
      throw ChildProcessError("no pipe: \(SystemError.goText(errno))")
    }
    for end in output + error { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    standardOutput = output[1]
    standardError = error[1]
    sources = (output[0], error[0])
  }

  /// The end of the output only shows when no other process has these open.
  func closeInputs() {
    close(standardOutput)
    close(standardError)
  }

  /// Copies until the program has ended and there is no more output. Programs that it left in the background can keep
  /// the output open, and nobody waits for them.
  /// - Returns: the exit status, and the `errno` of the first write that has failed.
  func copy(until program: ChildProcess) -> (status: Int32, failure: Int32?) {
    var status: Int32?
    let mask = OutputMask(secrets)
    var streams = [
      Stream(source: sources.0, target: STDOUT_FILENO, mask: mask),
      Stream(source: sources.1, target: STDERR_FILENO, mask: mask),
    ]
    var buffer = [UInt8](repeating: 0, count: 32 << 10)
    while streams.contains(where: { $0.isOpen }) {
      // A negative descriptor is ignored.
      var polls = streams.map { pollfd(fd: $0.isOpen ? $0.source : -1, events: Int16(POLLIN), revents: 0) }
      let ready = poll(&polls, nfds_t(polls.count), Self.pollInterval)
      if ready < 0 && errno != EINTR || ready == 0 && status != nil { break }
      if status == nil { status = program.statusIfEnded() }
      if ready <= 0 { continue }
      for index in streams.indices where polls[index].revents != 0 {
        let count = read(streams[index].source, &buffer, buffer.count)
        if count < 0 && errno == EINTR { continue }
        if count > 0 { streams[index].copy(buffer.prefix(count)) } else { streams[index].finish() }
      }
    }
    for index in streams.indices { streams[index].finish() }
    return (status ?? program.wait(), streams.lazy.compactMap(\.failure).first)
  }
}
