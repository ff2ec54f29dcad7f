internal import CPostgreSQL
internal import Glibc
internal import Primitives

/// Opens connections. If a server refuses, libpq tries the next one itself, but it has no time limit. So this stops
/// waiting for a server that does not respond, and calls libpq again with the remaining ones.
enum ConnectionAttempt {
  /// - Parameter timeout: the time limit for each address.
  static func connect(_ settings: ConnectionSettings, timeout: TimeSpan) throws(PostgreSQLError) -> OpaquePointer {
    var settings = settings
    var defaults: String?
    if settings.access.isTenant {
      defaults = try TenantRules.defaults()
      settings.setServers(try TenantRules.servers(in: settings))
    }
    let expands: Int32 = defaults == nil ? 0 : 1
    while true {
      guard let handle = settings.withLists(after: defaults, { PQconnectStartParams($0, $1, expands) }) else {
        throw PostgreSQLError(.connection, "out of memory")
      }
      // Drop notices. They can quote statements, and libpq prints them to standard error by default.
      PQsetNoticeReceiver(handle, { _, _ in }, nil)
      PQsetErrorVerbosity(handle, PQERRORS_VERBOSE)
      do throws(PostgreSQLError) {
        guard let unresponsive = try finish(handle, timeout) else {
          PQsetErrorVerbosity(handle, PQERRORS_DEFAULT)
          return handle
        }
        let servers = PostgreSQLAddress.list(in: settings)
        let remaining = servers.filter { $0 != unresponsive }
        // If the server is not in the list, removing it changes nothing, and the loop would never end.
        if remaining.isEmpty || remaining.count == servers.count { throw .timeout }
        settings.setServers(remaining)
        PQfinish(handle)
      } catch {
        PQfinish(handle)
        throw error
      }
    }
  }

  /// - Returns: the server that did not respond in time. Nil if the connection is open.
  private static func finish(_ handle: OpaquePointer, _ timeout: TimeSpan) throws(PostgreSQLError) -> PostgreSQLAddress?
  {
    guard PQstatus(handle) != CONNECTION_BAD else { throw PostgreSQLError(.connection, of: handle) }
    var pollingStatus = PGRES_POLLING_WRITING
    var server = PostgreSQLAddress(of: handle)
    var deadline = Deadline(after: timeout)
    var hasSentPassword = false
    while true {
      let isInTime: Bool
      switch pollingStatus {
      case PGRES_POLLING_OK: return nil
      case PGRES_POLLING_READING: isInTime = deadline.wait(for: POLLIN, on: PQsocket(handle))
      case PGRES_POLLING_WRITING: isInTime = deadline.wait(for: POLLOUT, on: PQsocket(handle))
      default: throw PostgreSQLError(.connection, of: handle)
      }
      if !isInTime { return server }
      pollingStatus = PQconnectPoll(handle)
      hasSentPassword = hasSentPassword || PQconnectionUsedPassword(handle) == 1
      let failure = LoginFailure(
        verbose: PQerrorMessage(handle).map { String(cString: $0) } ?? "", hasSentPassword: hasSentPassword)
      // With `sslmode=prefer`, libpq would send a refused password again without TLS.
      if pollingStatus == PGRES_POLLING_FAILED || failure.refusesPassword { throw failure.error }
      let next = PostgreSQLAddress(of: handle)
      if next != server {
        server = next
        deadline = Deadline(after: timeout)
      }
    }
  }
}
