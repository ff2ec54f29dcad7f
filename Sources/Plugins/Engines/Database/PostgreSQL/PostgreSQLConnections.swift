internal import PostgreSQL
internal import Primitives

extension Connection: PooledConnection {
  var isIdle: Bool { !isInTransaction }

  static func timeout(_ message: String) -> PostgreSQLError { PostgreSQLError(.timeout, message) }
}

extension ConnectionPool<Connection> {
  private static var defaultTimeout: TimeSpan { .seconds(10) }

  convenience init(_ settings: ConnectionSettings, _ limits: PoolLimits) {
    var timeout = Self.defaultTimeout
    if let text = settings["connect_timeout"], let seconds = Int64(text), seconds > 0 {
      timeout = .seconds(min(seconds, 60))
    }
    self.init(limits) { [timeout] () throws(PostgreSQLError) in try Connection(settings, timeout: timeout) }
  }
}
