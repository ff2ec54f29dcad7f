import Glibc
import Primitives
import SecretMemory
import SocketFixture
import Testing

@testable import LDAPClient

/// The kind of the error that `body` throws.
private func failure(_ body: () throws -> Void) -> LDAPError.Kind? {
  do {
    try body()
    return nil
  } catch { return (error as? LDAPError)?.kind }
}

struct TimeLimitTests {
  /// The server program does the same. libldap writes to connections that have ended.
  init() { signal(SIGPIPE, SIG_IGN) }

  private static func settings(_ urls: String...) -> LDAPSettings {
    LDAPSettings(servers: urls.compactMap { LDAPServer($0) })
  }

  @Test func anOperationEndsAfterItsLimit() throws {
    let server = try LoopbackServer()
    var settings = Self.settings("ldap://127.0.0.1:\(server.port)")
    settings.operationTimeout = .milliseconds(50)
    let connection = try LDAPConnection.open(settings, access: .unrestricted)
    let password = SecretBytes(copying: Array("pw".utf8))
    #expect(failure { try connection.bind("cn=a", password: password) } == .timeout)
    // The connection is not used again.
    #expect(failure { try connection.bind("cn=a", password: password) } == .unreachable)
  }

  @Test func anEncryptionEndsAfterTheLimitForConnecting() throws {
    let server = try LoopbackServer()
    var settings = Self.settings("ldaps://127.0.0.1:\(server.port)")
    settings.connectTimeout = .milliseconds(100)
    #expect(throws: LDAPError.self) { _ = try LDAPConnection.open(settings, access: .unrestricted) }
    settings = Self.settings("ldap://127.0.0.1:\(server.port)")
    settings.connectTimeout = .milliseconds(100)
    settings.startsTLS = true
    #expect(throws: LDAPError.self) { _ = try LDAPConnection.open(settings, access: .unrestricted) }
  }

  @Test func theNextServerIsTried() throws {
    let closed = try LoopbackServer().port
    let server = try LoopbackServer()
    _ = try LDAPConnection.open(
      Self.settings("ldap://127.0.0.1:\(closed)", "ldap://127.0.0.1:\(server.port)"), access: .unrestricted)
    #expect(
      failure { _ = try LDAPConnection.open(Self.settings("ldap://127.0.0.1:\(closed)"), access: .unrestricted) }
        == .unreachable)
  }

  @Test func nulBytesAreRefused() throws {
    let server = try LoopbackServer()
    let connection = try LDAPConnection.open(Self.settings("ldap://127.0.0.1:\(server.port)"), access: .unrestricted)
    let password = SecretBytes(copying: [1])
    #expect(failure { try connection.bind("cn=admin\0,dc=example", password: password) } == .usage)
  }
}
