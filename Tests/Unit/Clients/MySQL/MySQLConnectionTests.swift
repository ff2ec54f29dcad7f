import Glibc
import Primitives
import SecretMemory
import SocketFixture
import SocketStream
import Testing
import TimeFixture

@testable import MySQL

@Suite struct MySQLConnectionTests {
  /// The server program does the same. libmariadb writes to connections that have ended.
  init() { signal(SIGPIPE, SIG_IGN) }

  private func failure(_ server: LoopbackServer, tls: Bool = false, _ timeout: TimeSpan) -> MySQLError? {
    var settings = MySQLServer(.tcp(host: "127.0.0.1", port: server.port), access: .unrestricted)
    if tls { settings.encryption = .tls(TLSClientSettings()) }
    do throws(MySQLError) {
      _ = try MySQLConnection(settings, timeout: timeout)
      return nil
    } catch { return error }
  }

  @Test(arguments: [false, true]) func aSilentServerIsLeftAfterTheLimit(_ tls: Bool) throws {
    #expect(failure(try LoopbackServer(), tls: tls, .milliseconds(50))?.kind == .connection)
  }

  @Test func aServerWithoutTLSGetsNoPassword() throws {
    let received = Locked<[UInt8]>([])
    let server = try LoopbackServer(greeting: Self.greeting(capabilities: [0xFF, 0xF7])) { bytes in
      received.withLock { $0 += bytes }
      return []
    }
    let error = failure(server, tls: true, .hangLimit)
    #expect(error?.message.contains("TLS") == true && received.withLock { $0.isEmpty })
  }

  /// The server's first packet, with its length and number.
  private static func greeting(capabilities: [UInt8]) -> [UInt8] {
    let payload = [10] + Array("8.0\0".utf8) + [UInt8](repeating: 1, count: 13) + capabilities
    return [UInt8(payload.count), 0, 0, 0] + payload
  }

  @Test func capabilitiesOfAGreeting() throws {
    let greeting = Array(Self.greeting(capabilities: [0x00, 0x08]).dropFirst(4))
    #expect(try ServerCertificateCheck.capabilities(in: greeting) == 1 << 11)
    #expect(try ServerCertificateCheck.capabilities(in: Array(greeting.dropLast())) == nil)
    #expect(throws: SocketError.self) { try ServerCertificateCheck.capabilities(in: [9, 0]) }
    #expect(throws: SocketError.self) { try ServerCertificateCheck.capabilities(in: []) }
    do throws(SocketError) { _ = try ServerCertificateCheck.capabilities(in: [0xFF, 16, 4] + "Too many".utf8) } catch {
      #expect(error.description == "Too many")
    }
  }

  @Test(arguments: 1...8) func serversThatTakeTurnsAreFound(_ count: Int) throws {
    var connections = 0
    func next() -> String {
      connections += 1
      return String(connections % count)
    }
    var search = CertificateSearch()
    var isConnected = false
    while !isConnected, search.mayFindMore {
      try search.verifyMore { () throws(MySQLError) in next() }
      isConnected = search.fingerprints.contains(next())
    }
    #expect(isConnected)
  }

  @Test func theSearchEndsIfThereIsOnlyOneCertificate() throws {
    var search = CertificateSearch()
    var connections = 0
    while search.mayFindMore {
      try search.verifyMore { () throws(MySQLError) in
        connections += 1
        return "a"
      }
    }
    #expect(connections == 7 && search.fingerprints == ["a"])
  }
}
