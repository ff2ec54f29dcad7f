import Primitives
import SocketFixture
import Testing
import TimeFixture

@testable import SocketStream

private func end(_ limit: TimeSpan = .hangLimit) -> Deadline { Deadline(after: limit) }

/// The kind of the error that `body` throws.
private func errorKind(_ body: () throws -> Void) -> SocketError.Kind? {
  do {
    try body()
    return nil
  } catch { return (error as? SocketError)?.kind }
}

@Suite struct SocketStreamTests {
  @Test func bytesGoBothWays() throws {
    let server = try LoopbackServer(greeting: [1]) { $0 + [9] }
    let stream = try SocketStream(host: "127.0.0.1", port: server.port, access: .unrestricted, until: end())
    #expect(try stream.read(atMost: 10, until: end()) == [1])
    try stream.write([2, 3], until: end())
    #expect(try stream.read(atMost: 10, until: end()) == [2, 3, 9])
    #expect(!stream.isClosedByServer)
  }

  @Test func aSilentServerIsLeftAfterTheLimit() throws {
    let server = try LoopbackServer()
    let stream = try SocketStream(host: "127.0.0.1", port: server.port, access: .unrestricted, until: end())
    #expect(errorKind { _ = try stream.read(atMost: 1, until: end(.milliseconds(30))) } == .timeout)
    let tls = try TLSClientContext(TLSClientSettings())
    #expect(errorKind { try stream.startTLS(tls, until: end(.milliseconds(30))) } == .timeout)
  }

  @Test func anEndedConnectionIsNoticed() throws {
    let server = try LoopbackServer { _ in [] }
    let stream = try SocketStream(host: "127.0.0.1", port: server.port, access: .unrestricted, until: end())
    try stream.write([1], until: end())
    #expect(errorKind { _ = try stream.read(atMost: 1, until: end()) } == .closed)
    #expect(stream.isClosedByServer)
  }

  @Test func aServerWithoutTLSIsRefused() throws {
    let server = try LoopbackServer { _ in Array("-ERR unknown command\r\n".utf8) }
    let stream = try SocketStream(host: "127.0.0.1", port: server.port, access: .unrestricted, until: end())
    let tls = try TLSClientContext(TLSClientSettings())
    #expect(errorKind { try stream.startTLS(tls, until: end()) } == .tls)
  }

  @Test func aClosedPortIsUnreachable() throws {
    let port = try LoopbackServer().port
    #expect(
      errorKind { _ = try SocketStream(host: "127.0.0.1", port: port, access: .unrestricted, until: end()) }
        == .unreachable)
  }

  @Test func invalidCertificatesAreRefused() {
    var settings = TLSClientSettings()
    settings.authorities = "not a certificate"
    #expect(errorKind { _ = try TLSClientContext(settings) } == .usage)
  }
}
