internal import CMariaDB
internal import MemoryFiles
package import Primitives
package import SecretMemory
internal import SocketStream

/// A connection to a server. Every call has a time limit. After a timeout, the connection is unusable.
package final class MySQLConnection: @unchecked Sendable {
  // Unchecked, because only one thread at a time uses a connection, but not always the same one.
  private let handle: OpaquePointer

  /// The rows of a result, with values as text and nil for NULL.
  package typealias Rows = [[String?]]

  /// False after an error of the connection or a timeout.
  package private(set) var isUsable = true

  /// Connects and logs in.
  package init(_ server: MySQLServer, timeout: TimeSpan) throws(MySQLError) {
    try MariaDBLibrary.load()
    let end = Deadline(after: timeout)
    let targets = try server.targets()
    var identity: MemoryFile?
    var verified: TLSClientSettings?
    if case .tls(let settings) = server.encryption {
      if !settings.skipsVerification { verified = settings }
      if let contents = settings.certificateAndKey { identity = try Self.file(contents) }
    }
    var search = CertificateSearch()
    while true {
      var fingerprints: MemoryFile?
      if let verified {
        try search.verifyMore { () throws(MySQLError) in
          try ServerCertificateCheck.fingerprint(of: server, verified, until: end)
        }
        fingerprints = try Self.file(SecretBytes(copying: search.fingerprints.map { $0 + "\n" }.joined().utf8))
      }
      defer { withExtendedLifetime((identity, fingerprints)) {} }
      guard let handle = Self.connect(server, atFirstOf: targets, fingerprints?.path, identity?.path, until: end) else {
        throw MySQLError(.connection, "out of memory")
      }
      let code = coffer_mariadb_error_code(handle)
      if code == 0 {
        self.handle = handle
        return
      }
      let error = MySQLError(of: handle, until: end)
      coffer_mariadb_close(handle)
      guard verified != nil, code == Self.tlsFailure, search.mayFindMore else { throw error }
    }
  }

  /// `CR_SSL_CONNECTION_ERROR`. The library reports an unknown certificate so, before it sends the login.
  private static let tlsFailure: UInt32 = 2026
  /// `CR_CONNECTION_ERROR` and `CR_CONN_HOST_ERROR`.
  private static let unreachable: [UInt32] = [2002, 2003]

  private static func file(_ contents: SecretBytes) throws(MySQLError) -> MemoryFile {
    guard let file = MemoryFile(contents) else {
      throw MySQLError(.usage, "cannot create a file in memory for a certificate")
    }
    return file
  }

  deinit { coffer_mariadb_close(handle) }

  private static func connect(
    _ server: MySQLServer, atFirstOf targets: [MySQLServer.Address], _ fingerprints: String?, _ identity: String?,
    until end: Deadline
  ) -> OpaquePointer? {
    for target in targets.dropLast() {
      guard let handle = connect(server, at: target, fingerprints, identity, until: end) else {
        return nil
      }
      guard unreachable.contains(coffer_mariadb_error_code(handle)) else { return handle }
      coffer_mariadb_close(handle)
    }
    return targets.last.flatMap { connect(server, at: $0, fingerprints, identity, until: end) }
  }

  private static func connect(
    _ server: MySQLServer, at target: MySQLServer.Address, _ fingerprints: String?, _ identity: String?,
    until end: Deadline
  ) -> OpaquePointer? {
    var texts = CTexts()
    defer { texts.free() }
    var settings = coffer_mariadb_server()
    switch target {
    case .tcp(let host, let port):
      settings.host = texts.copy(host)
      settings.port = UInt32(port)
    case .unix(let path): settings.socket = texts.copy(path)
    }
    settings.user = texts.copy(server.username)
    settings.password = server.password.map { texts.copy($0) }
    settings.database = server.database.isEmpty ? nil : texts.copy(server.database)
    settings.charset = server.charset.isEmpty ? nil : texts.copy(server.charset)
    settings.allows_cleartext_password = server.allowsCleartextPassword ? 1 : 0
    settings.may_use_own_identity = server.access.isTenant ? 0 : 1
    if case .tls = server.encryption { settings.uses_tls = 1 }
    settings.fingerprint_file = fingerprints.map { texts.copy($0) }
    settings.certificate = identity.map { texts.copy($0) }
    settings.key = settings.certificate
    return coffer_mariadb_connect(&settings, end.nanoseconds)
  }

  /// Whether the server closed the connection while it was idle.
  package var isClosedByServer: Bool { SocketState.hasEvent(coffer_mariadb_socket(handle)) }

  /// Runs one statement. Returns the rows of its first result.
  @discardableResult
  package func execute(_ statement: String, timeout: TimeSpan) throws(MySQLError) -> Rows {
    try execute(SecretBytes(copying: statement.utf8), timeout: timeout)
  }

  /// Runs one statement. Returns the rows of its first result.
  @discardableResult
  package func execute(_ statement: SecretBytes, timeout: TimeSpan) throws(MySQLError) -> Rows {
    let end = Deadline(after: timeout)
    var result: OpaquePointer?
    let status = statement.withBytes { bytes in
      coffer_mariadb_query(
        handle, bytes.assumingMemoryBound(to: CChar.self).baseAddress, bytes.count, end.nanoseconds, &result)
    }
    defer { if let result { coffer_mariadb_free_result(result) } }
    if status != 0 {
      let error = MySQLError(of: handle, until: end)
      if error.kind == .connection { isUsable = false }
      throw error
    }
    guard let result else { return [] }
    var rows: Rows = []
    let columns = Int(coffer_mariadb_column_count(result))
    while let row = coffer_mariadb_next_row(result) {
      rows.append((0..<columns).map { column in row[column].map { String(cString: $0) } })
    }
    return rows
  }
}

/// Copies of texts for a C function. `free` overwrites them, because one is a password.
private struct CTexts {
  private var copies: [UnsafeMutableRawBufferPointer] = []

  mutating func copy(_ text: String) -> UnsafePointer<CChar> { copy(SecretBytes(copying: text.utf8)) }

  mutating func copy(_ text: SecretBytes) -> UnsafePointer<CChar> {
    let copy = UnsafeMutableBufferPointer<CChar>.allocate(capacity: text.count + 1)
    text.withBytes { bytes in for (index, byte) in bytes.enumerated() { copy[index] = CChar(bitPattern: byte) } }
    copy[text.count] = 0
    copies.append(UnsafeMutableRawBufferPointer(copy))
    guard let first = copy.baseAddress else { fatalError("the copy has at least one byte") }
    return UnsafePointer(first)
  }

  func free() {
    for copy in copies {
      zero(copy)
      copy.deallocate()
    }
  }
}
