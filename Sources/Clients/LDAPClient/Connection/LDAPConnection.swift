internal import CLDAP
internal import Cryptography
internal import Glibc
internal import MemoryFiles
package import Primitives
package import SecretMemory
internal import SocketStream

/// A connection over libldap. It closes with the last reference.
package final class LDAPConnection: DirectorySession {
  private let handle: OpaquePointer
  private let settings: LDAPSettings
  private let deadline: SocketDeadline
  /// After a failed wait, libldap would open a new connection for the next operation, without a time limit.
  private var isBroken = false

  /// Connects to the first server that responds.
  package static func open(_ settings: LDAPSettings, access: OutboundAccess) throws(LDAPError) -> LDAPConnection {
    try LDAPLibrary.load()
    var failure = LDAPError(.usage, "no server is configured")
    for server in settings.servers {
      do throws(LDAPError) { return try LDAPConnection(server, settings, access) } catch { failure = error }
    }
    throw failure
  }

  private init(_ server: LDAPServer, _ settings: LDAPSettings, _ access: OutboundAccess) throws(LDAPError) {
    let end = Deadline(after: settings.connectTimeout)
    let socket: Int32
    do throws(SocketError) {
      socket = try ServerSocket.connect(to: server.host, port: server.port, access: access, until: end)
    } catch {
      throw LDAPError(error.kind == .timeout ? .timeout : .unreachable, "\(server.url): \(error.description)")
    }
    guard let deadline = SocketDeadline(socket) else {
      Glibc.close(socket)
      throw LDAPError(.unreachable, "\(server.url): no thread is available")
    }
    var handle: OpaquePointer?
    let code = coffer_ldap_open(socket, server.url, &handle)
    guard code == LDAP_SUCCESS, let handle else {
      Glibc.close(socket)
      throw LDAPError(.unreachable, "\(server.url): \(String(cString: coffer_ldap_reason(code)))")
    }
    self.handle = handle
    self.settings = settings
    self.deadline = deadline
    if server.isSecure || settings.startsTLS { try encrypt(server, until: end) }
  }

  deinit {
    // Without a limit, the last message could wait for a server that reads nothing.
    deadline.limit(until: Deadline(after: .seconds(1))) { coffer_ldap_close(handle) }
  }

  // MARK: Encryption

  private func encrypt(_ server: LDAPServer, until end: Deadline) throws(LDAPError) {
    let tls = settings.tls
    let authorities = try Self.file(SecretBytes(copying: tls.authorities.utf8))
    let ownCertificate = try Self.file(SecretBytes(copying: tls.certificate.utf8))
    let key = try tls.key.flatMap { (key) throws(LDAPError) in try Self.file(key) }
    defer { withExtendedLifetime((authorities, ownCertificate, key)) {} }
    let code = Self.withText(authorities?.path) { authorities in
      Self.withText(ownCertificate?.path) { certificate in
        Self.withText(key?.path) { key in
          var options = coffer_ldap_tls(
            authorities: authorities, certificate: certificate, key: key, min_version: Self.code(tls.minVersion),
            max_version: Self.code(tls.maxVersion), skips_verification: tls.skipsVerification ? 1 : 0)
          return deadline.limit(until: end) { coffer_ldap_encrypt(handle, &options, server.isSecure ? 0 : 1) }
        }
      }
    }
    if code != LDAP_SUCCESS {
      let failure = failure(code)
      throw LDAPError(failure.kind == .timeout ? .timeout : .tls, "\(server.url): \(failure.description)")
    }
    let certificate = coffer_ldap_certificate(handle)
    defer { coffer_ldap_free_bytes(certificate) }
    let der = Array(UnsafeRawBufferPointer(start: certificate.bv_val, count: Int(clamping: certificate.bv_len)))
    guard tls.skipsVerification || ServerIdentity.matches(certificate: der, host: server.host) else {
      throw LDAPError(.tls, "\(server.url): the server's certificate is for another name")
    }
  }

  /// Nil for empty contents.
  private static func file(_ contents: SecretBytes) throws(LDAPError) -> MemoryFile? {
    if contents.count == 0 { return nil }
    guard let file = MemoryFile(contents) else {
      throw LDAPError(.usage, "cannot create a file in memory for a certificate")
    }
    return file
  }

  private static func withText<R>(_ text: String?, _ body: (UnsafePointer<CChar>?) -> R) -> R {
    text.map { text in text.withCString { body($0) } } ?? body(nil)
  }

  private static func code(_ version: LDAPTLS.Version) -> Int32 {
    // The protocol's own number (RFC 8446, section 4.2.1).
    switch version {
    case .tls10: 0x301
    case .tls11: 0x302
    case .tls12: 0x303
    case .tls13: 0x304
    }
  }

  // MARK: Operations

  package func bind(_ name: String, password: SecretBytes) throws(LDAPError) {
    try perform([name], isBind: true) {
      password.withBytes { coffer_ldap_bind(handle, name, $0.baseAddress, $0.count) }
    }
  }

  package func add(_ name: String, _ attributes: [AttributeChange]) throws(LDAPError) {
    try perform(name, attributes) { coffer_ldap_add(handle, name, $0) }
  }

  package func modify(_ name: String, _ changes: [AttributeChange]) throws(LDAPError) {
    try perform(name, changes) { coffer_ldap_modify(handle, name, $0) }
  }

  package func delete(_ name: String) throws(LDAPError) { try perform([name]) { coffer_ldap_delete(handle, name) } }

  private func perform(
    _ name: String, _ changes: [AttributeChange], _ body: (OpaquePointer) -> Int32
  ) throws(LDAPError) {
    let list = coffer_ldap_begin_changes()
    defer { coffer_ldap_free_changes(list) }
    guard let list else { return }
    // LDAP_MOD_ADD, LDAP_MOD_DELETE and LDAP_MOD_REPLACE have the numbers of the protocol.
    for change in changes {
      coffer_ldap_add_change(list, change.kind.rawValue, change.attribute)
      for value in change.values { value.withBytes { coffer_ldap_add_value(list, $0.baseAddress, $0.count) } }
    }
    try perform([name] + changes.map(\.attribute)) { body(list) }
  }

  package func search(_ search: DirectorySearch) throws(LDAPError) -> [DirectoryEntry] {
    var results = SearchResults(of: search)
    try perform([search.base, search.filter, search.attribute]) {
      search.base.withCString { base in
        search.filter.withCString { filter in
          search.attribute.withCString { attribute in
            var request = coffer_ldap_query(
              base: base, scope: search.scope.rawValue, filter: filter, attribute: attribute,
              dereference: settings.dereferencing.rawValue, max_entries: search.maxEntries,
              page_size: settings.pageSize, cookie: berval())
            defer { coffer_ldap_free_cookie(&request) }
            while true {
              let code = results.receivePage(handle, &request)
              if code != LDAP_SUCCESS || request.cookie.bv_len == 0 { return code }
            }
          }
        }
      }
    }
    return results.entries
  }

  /// Runs an operation within the time limit and converts its result.
  ///
  /// - Parameter texts: what libldap gets as C strings.
  private func perform(_ texts: [String], isBind: Bool = false, _ body: () -> Int32) throws(LDAPError) {
    // The rest of the text would be lost.
    if texts.contains(where: { $0.utf8.contains(0) }) { throw LDAPError(.usage, "a name contains a NUL byte") }
    if isBroken { throw LDAPError(.unreachable, "the connection has ended") }
    let code = deadline.limit(until: Deadline(after: settings.operationTimeout), body)
    if code != LDAP_SUCCESS { throw failure(code, isBind: isBind) }
  }

  private func failure(_ code: Int32, isBind: Bool = false) -> LDAPError {
    if deadline.hasPassed {
      isBroken = true
      return LDAPError(.timeout, "the directory does not respond within the time limit")
    }
    var description = String(cString: coffer_ldap_reason(code))
    if let text = coffer_ldap_diagnosis(handle) {
      if text.pointee != 0 { description += " (\(String(cString: text)))" }
      coffer_ldap_free_text(text)
    }
    let kind: LDAPError.Kind =
      switch code {
      case LDAP_INVALID_CREDENTIALS, LDAP_INVALID_DN_SYNTAX, LDAP_INAPPROPRIATE_AUTH:
        isBind ? .invalidCredentials : .refused
      case LDAP_NO_SUCH_OBJECT: .notFound
      case LDAP_ALREADY_EXISTS: .alreadyExists
      case LDAP_NO_SUCH_ATTRIBUTE: .missingValue
      case LDAP_SIZELIMIT_EXCEEDED: .tooMany
      case LDAP_FILTER_ERROR, LDAP_PARAM_ERROR: .usage
      // The library's own codes are negative.
      case ..<0: .unreachable
      default: .refused
      }
    if kind == .unreachable { isBroken = true }
    return LDAPError(kind, description)
  }
}
