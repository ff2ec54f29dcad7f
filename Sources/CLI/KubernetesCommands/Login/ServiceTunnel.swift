internal import CommandFramework
internal import Glibc
internal import Primitives
internal import SocketStream

/// A local port that leads to a Service in a cluster, until the process ends.
///
/// kubectl serves one pod and ends with it. So this process keeps the port, where no other user can take it and receive
/// the token, and passes each connection to a kubectl that it starts when it needs one.
final class ServiceTunnel: Sendable {
  private let listener: LocalListener
  private let lastFailure = Locked<FileError?>(nil)

  var port: UInt16 { listener.port }
  /// Why the last connection did not reach kubectl. Nil if it did.
  var failure: FileError? { lastFailure.withLock { $0 } }

  /// - Parameters:
  ///   - port: 0 for any free one.
  ///   - arguments: for kubectl.
  init(port: UInt16, arguments: [String]) throws(FileError) {
    listener = try LocalListener(host: "127.0.0.1", port: port)
    guard let thread = BackgroundThread({ self.serve(arguments) }) else { throw FileError("no thread is available") }
    thread.detach()
  }

  private func serve(_ arguments: [String]) {
    var kubectl: KubectlPortForward?
    while true {
      guard let client = listener.accept() else {
        poll(nil, 0, 100)
        continue
      }
      do throws(FileError) {
        if kubectl?.isRunning != true { kubectl = try KubectlPortForward(arguments: arguments) }
        Self.relay(client, try Self.connect(kubectl?.port ?? 0))
        lastFailure.withLock { $0 = nil }
      } catch {
        kubectl = nil
        lastFailure.withLock { $0 = error }
        close(client)
      }
    }
  }

  private static func connect(_ port: UInt16) throws(FileError) -> Int32 {
    let end = Deadline(after: .seconds(10))
    do { return try ServerSocket.connect(to: "127.0.0.1", port: port, access: .unrestricted, until: end) } catch {
      throw FileError("kubectl port-forward: \(error)")
    }
  }

  /// Copies in both directions, and closes both sockets at the end.
  private static func relay(_ client: Int32, _ server: Int32) {
    @Sendable func finish() { for descriptor in [client, server] { close(descriptor) } }
    let thread = BackgroundThread {
      defer { finish() }
      guard let requests = BackgroundThread({ copy(from: client, to: server) }) else { return }
      copy(from: server, to: client)
      // Also ends the wait for a client that keeps an idle connection.
      shutdown(client, Int32(SHUT_RD))
      requests.join()
    }
    if let thread { thread.detach() } else { finish() }
  }

  private static func copy(from source: Int32, to destination: Int32) {
    defer { shutdown(destination, Int32(SHUT_WR)) }
    var yes: Int32 = 1
    setsockopt(destination, Int32(IPPROTO_TCP), TCP_NODELAY, &yes, socklen_t(MemoryLayout<Int32>.size))
    var buffer = [UInt8](repeating: 0, count: 64 << 10)
    while true {
      let count = recv(source, &buffer, buffer.count, 0)
      if count < 0, errno == EINTR { continue }
      if count <= 0 { return }
      var rest = buffer[..<count]
      while !rest.isEmpty {
        let sent = rest.withUnsafeBytes { send(destination, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
        if sent < 0, errno != EINTR { return }
        rest = rest.dropFirst(max(0, sent))
      }
    }
  }
}
