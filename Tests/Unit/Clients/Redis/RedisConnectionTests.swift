import Primitives
import SecretMemory
import SocketFixture
import Testing
import TimeFixture

@testable import Redis

@Suite struct RedisConnectionTests {
  private func connect(_ server: LoopbackServer, _ timeout: TimeSpan = .hangLimit) throws -> RedisConnection {
    try RedisConnection(
      host: "127.0.0.1", port: server.port, tls: nil, username: "admin", password: SecretBytes(copying: "a b".utf8),
      access: .unrestricted, timeout: timeout)
  }

  @Test func aConnectionLogsInFirst() throws {
    let received = Locked<[String]>([])
    let server = try LoopbackServer { bytes in
      received.withLock { $0.append(String(decoding: bytes, as: UTF8.self)) }
      return Array("+OK\r\n".utf8)
    }
    let connection = try connect(server)
    #expect(try connection.send(["PING"], timeout: .hangLimit) == .text("OK"))
    #expect(
      received.withLock { $0 } == [
        "*3\r\n$4\r\nAUTH\r\n$5\r\nadmin\r\n$3\r\na b\r\n", "*1\r\n$4\r\nPING\r\n",
      ])
  }

  @Test func refusalsLeaveTheConnectionUsable() throws {
    let server = try LoopbackServer { bytes in
      Array((bytes.contains(UInt8(ascii: "D")) ? "-NOPERM no\r\n" : "+OK\r\n").utf8)
    }
    let connection = try connect(server)
    do {
      try connection.send(["D"], timeout: .hangLimit)
      Issue.record("accepted")
    } catch { #expect(error.kind == .server && error.code == "NOPERM") }
    #expect(connection.isUsable)
  }

  @Test func aSilentServerIsLeftAfterTheLimit() throws {
    let server = try LoopbackServer()
    do {
      _ = try connect(server, .milliseconds(30))
      Issue.record("connected")
    } catch { #expect((error as? RedisError)?.kind == .connection) }
  }
}
