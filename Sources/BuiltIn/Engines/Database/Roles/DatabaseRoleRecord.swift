internal import EngineAPI
internal import Primitives

/// The stored settings of a role: how the engine creates users.
struct DatabaseRoleRecord: Record, Equatable {
  /// The name of its connection, which may not exist.
  var connection: String = ""
  /// Statements as they were sent. `StatementText` parses them.
  var creationStatements: [String] = []
  var revocationStatements: [String] = []
  var rollbackStatements: [String] = []
  var renewStatements: [String] = []
  /// Zero for the mount's default.
  var defaultTTL = TimeSpan.zero
  var maxTTL = TimeSpan.zero
  var credential = GenerationSettings.password(policy: "")

  static let schema: RecordSchema<DatabaseRoleRecord> = RecordSchema("a database role") { role in
    typealias Fields = DatabaseMount.Fields
    role.field(\.connection, Fields.connection).required("database name is required").essential()
    role.field(\.creationStatements, Fields.creationStatements)
    role.field(\.revocationStatements, Fields.revocationStatements)
    role.field(\.rollbackStatements, Fields.rollbackStatements)
    role.field(\.renewStatements, Fields.renewStatements)
    role.field(\.defaultTTL, "default_ttl", "The initial duration of a lease.")
    role.field(\.maxTTL, "max_ttl", "The maximum duration of a lease, including renewals.")
    role.include(\.credential)
    role.rule { role, call in
      if GenerationSettings.areSet(by: call), case .clientCertificate(let settings) = role.credential {
        try settings.check()
      }
    }
  }
}
