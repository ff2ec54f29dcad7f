import PostgreSQL
import Testing

@testable import DatabaseEngine

@Suite struct PostgreSQLErrorTests {
  private func error(_ state: String) -> PostgreSQLError { PostgreSQLError(.server(sqlState: state), "") }

  /// Revocations are retried while the database is read-only, as if it were unreachable.
  @Test(arguments: ["25006", "53100", "53300", "55P03", "57014", "57P01", "57P03", "08006"])
  func temporaryErrors(_ state: String) { #expect(PostgreSQLDriver.isUnavailable(error(state))) }

  @Test(arguments: ["42601", "42704", "28P01", "2BP01"])
  func permanentErrors(_ state: String) { #expect(!PostgreSQLDriver.isUnavailable(error(state))) }

  @Test func onlyABrokenConnectionHasAnUnknownOutcome() {
    #expect(PostgreSQLError(.timeout, "").breaksConnection && error("57P01").breaksConnection)
    #expect(!error("25006").breaksConnection && !error("57014").breaksConnection)
  }
}
