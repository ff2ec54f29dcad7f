internal import CPostgreSQL
internal import Glibc
package import Primitives
package import SecretMemory

/// A connection to a server. Every call has a time limit. After a timeout, the statement is cancelled, and the
/// connection is unusable.
package final class PostgreSQLConnection: @unchecked Sendable {
  // Unchecked, because only one thread at a time uses a connection, but not always the same one.
  private let handle: OpaquePointer

  /// The rows of a query's result, with values as text and nil for NULL.
  package typealias Rows = [[String?]]

  /// Sets the session parameters until the end of a transaction.
  private let parameterStatements: String
  /// Nil until the first transaction.
  private var transactionLimits: TransactionLimits?

  /// Connects and logs in.
  /// - Parameter timeout: the time limit for each server, if the settings name several.
  package init(_ settings: ConnectionSettings, timeout: TimeSpan) throws(PostgreSQLError) {
    parameterStatements = settings.sessionParameters.map(\.statement).joined()
    handle = try ConnectionAttempt.connect(settings, timeout: timeout)
  }

  deinit { PQfinish(handle) }

  /// False after an error of the connection or a timeout.
  package private(set) var isUsable = true

  /// False if the server trusts the client's address or certificate.
  package var hasUsedPassword: Bool { PQconnectionUsedPassword(handle) == 1 }

  /// True while a transaction is open.
  package var isInTransaction: Bool { PQtransactionStatus(handle) != PQTRANS_IDLE }

  /// Whether the server closed the connection while it was idle.
  package var isClosedByServer: Bool {
    var entry = pollfd(fd: PQsocket(handle), events: Int16(POLLIN), revents: 0)
    // The server sends nothing to an idle connection except when it closes it.
    return PQstatus(handle) != CONNECTION_OK || poll(&entry, 1, 0) != 0
  }

  /// Begins a transaction in which the server keeps the time limit, too, so that it also holds if this process dies.
  /// - Parameter lockTimeout: how long a statement may wait for a lock.
  /// - Parameter reuseTimeout: how long a connection that has been used before may take to respond. Its server may be
  ///   gone without having closed it.
  package func begin(
    timeout: TimeSpan, lockTimeout: TimeSpan? = nil, reuseTimeout: TimeSpan? = nil
  ) throws(PostgreSQLError) {
    let wait = transactionLimits == nil ? timeout : reuseTimeout ?? timeout
    let limits =
      if let transactionLimits { transactionLimits } else { try TransactionLimits(of: self, timeout: timeout) }
    transactionLimits = limits
    try execute(
      "BEGIN" + limits.statements(timeout: timeout, lockTimeout: lockTimeout) + parameterStatements, timeout: wait)
  }

  /// Runs one or several statements without parameters.
  @discardableResult
  package func execute(_ statements: SecretBytes, timeout: TimeSpan) throws(PostgreSQLError) -> Rows {
    let copy = UnsafeMutableRawBufferPointer.allocate(byteCount: statements.count + 1, alignment: 1)
    defer {
      zero(copy)
      copy.deallocate()
    }
    statements.withBytes { copy.copyMemory(from: $0) }
    copy[statements.count] = 0
    let sent = copy.withMemoryRebound(to: CChar.self) { PQsendQuery(handle, $0.baseAddress) }
    return try results(sent: sent == 1, Deadline(after: timeout))
  }

  @discardableResult
  package func execute(_ statements: String, timeout: TimeSpan) throws(PostgreSQLError) -> Rows {
    try results(sent: PQsendQuery(handle, statements) == 1, Deadline(after: timeout))
  }

  /// Runs one statement with text values for `$1`, `$2` and so on.
  @discardableResult
  package func execute(_ statement: String, _ parameters: [String], timeout: TimeSpan) throws(PostgreSQLError) -> Rows {
    let copies = parameters.map { strdup($0) }
    defer { for copy in copies { free(copy) } }
    let values = copies.map { UnsafePointer($0) }
    let sent = PQsendQueryParams(handle, statement, Int32(values.count), nil, values, nil, nil, 0)
    return try results(sent: sent == 1, Deadline(after: timeout))
  }

  /// The SCRAM verifier of a password (`SCRAM-SHA-256$…`). With it, the server never receives the password itself.
  package func scramVerifier(of password: SecretBytes, user: String) throws(PostgreSQLError) -> SecretBytes {
    let copy = UnsafeMutableRawBufferPointer.allocate(byteCount: password.count + 1, alignment: 1)
    defer {
      zero(copy)
      copy.deallocate()
    }
    password.withBytes { copy.copyMemory(from: $0) }
    copy[password.count] = 0
    let verifier = copy.withMemoryRebound(to: CChar.self) {
      PQencryptPasswordConn(handle, $0.baseAddress, user, "scram-sha-256")
    }
    guard let verifier else { throw PostgreSQLError(.usage, of: handle) }
    defer { PQfreemem(verifier) }
    let bytes = UnsafeMutableRawBufferPointer(start: verifier, count: strlen(verifier))
    defer { zero(bytes) }
    return SecretBytes(copying: bytes)
  }

  // MARK: Waiting

  private func wait(_ events: Int32, _ deadline: Deadline) throws(PostgreSQLError) {
    if deadline.wait(for: events, on: PQsocket(handle)) { return }
    isUsable = false
    cancel()
    throw .timeout
  }

  /// A server notices a closed connection only when the statement has ended, and keeps its locks until then.
  private func cancel() {
    guard let request = PQcancelCreate(handle) else { return }
    defer { PQcancelFinish(request) }
    let deadline = Deadline(after: .seconds(2))
    var status = PQcancelStart(request) == 1 ? PGRES_POLLING_WRITING : PGRES_POLLING_FAILED
    while status == PGRES_POLLING_WRITING || status == PGRES_POLLING_READING,
      deadline.wait(for: status == PGRES_POLLING_WRITING ? POLLOUT : POLLIN, on: PQcancelSocket(request))
    {
      status = PQcancelPoll(request)
    }
  }

  private func results(sent: Bool, _ deadline: Deadline) throws(PostgreSQLError) -> Rows {
    guard sent else { throw broken() }
    var rows: Rows = []
    var error: PostgreSQLError?
    while true {
      while PQisBusy(handle) == 1 {
        try wait(POLLIN, deadline)
        guard PQconsumeInput(handle) == 1 else { throw broken() }
      }
      guard let result = PQgetResult(handle) else { break }
      defer { PQclear(result) }
      switch PQresultStatus(result) {
      case PGRES_COMMAND_OK, PGRES_EMPTY_QUERY: break
      case PGRES_TUPLES_OK, PGRES_SINGLE_TUPLE: rows += Self.rows(result)
      case PGRES_COPY_IN, PGRES_COPY_OUT, PGRES_COPY_BOTH:
        isUsable = false
        throw PostgreSQLError(.usage, "COPY is not supported")
      default: error = error ?? Self.error(result)
      }
    }
    if let error {
      if PQstatus(handle) != CONNECTION_OK { throw broken() }
      throw error
    }
    return rows
  }

  private func broken() -> PostgreSQLError {
    isUsable = false
    return PostgreSQLError(.connection, of: handle)
  }

  // MARK: Results and errors

  private static func rows(_ result: OpaquePointer) -> Rows {
    let columns = PQnfields(result)
    return (0..<PQntuples(result)).map { row in
      (0..<columns).map { column in
        PQgetisnull(result, row, column) == 1 ? nil : PQgetvalue(result, row, column).map { String(cString: $0) }
      }
    }
  }

  private static func error(_ result: OpaquePointer) -> PostgreSQLError {
    func field(_ code: Character) -> String? {
      code.asciiValue.flatMap { PQresultErrorField(result, Int32($0)) }.map { String(cString: $0) }
    }
    // PG_DIAG_SQLSTATE, PG_DIAG_MESSAGE_PRIMARY and PG_DIAG_MESSAGE_DETAIL.
    guard let state = field("C") else {
      return PostgreSQLError(.connection, libpq: PQresultErrorMessage(result).map { String(cString: $0) } ?? "")
    }
    var error = PostgreSQLError(.server(sqlState: state), field("M") ?? "")
    error.detail = field("D")
    return error
  }
}
