internal import LoginBrakes
internal import PostgreSQL
internal import Primitives

extension PostgreSQLConnection: PooledConnection {
  var isIdle: Bool { !isInTransaction }

  static func timeout(_ message: String) -> PostgreSQLError { PostgreSQLError(.timeout, message) }

  static func refusesPassword(_ error: PostgreSQLError) -> Bool {
    switch error.loginFailure {
    case .wrongPassword, .unconfirmedPassword, .refusedByPooler: true
    case .notAdmitted, .noRightToDatabase, nil: false
    }
  }
}

extension ConnectionSettings {
  var connectTimeout: TimeSpan {
    guard let text = self["connect_timeout"], let seconds = Int64(text), seconds > 0 else { return .seconds(10) }
    return .seconds(min(seconds, 60))
  }
}

extension ConnectionPool<PostgreSQLConnection> {
  convenience init(_ settings: ConnectionSettings, _ limits: PoolLimits, brake: LoginBrake? = nil) {
    self.init(limits, brake: brake) { () throws(PostgreSQLError) in
      try PostgreSQLConnection(settings, timeout: settings.connectTimeout)
    }
  }
}
