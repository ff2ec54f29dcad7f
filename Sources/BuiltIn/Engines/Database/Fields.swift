internal import EngineAPI
internal import JSONText
internal import Primitives

extension DatabaseMount {
  /// Fields that several routes or checks share.
  enum Fields {
    static let name = Field.string("name", "The name.")
    static let pluginName = Field.string("plugin_name", "The kind of database, such as postgresql-database-plugin.")
    static let rootRotationStatements = Field.strings(
      "root_rotation_statements",
      """
      Statements that set a new password for the engine's own user. The default is that of a static role's \
      `rotation_statements`.
      """
    ).asFreeText

    static let connection = Field.string("db_name", "The name of the role's connection.", required: true)
    static let creationStatements = statements(
      "creation_statements", "Statements that create the user: {{name}}, {{password}}, {{expiration}}.")
    static let revocationStatements = statements("revocation_statements", "Statements that delete the user: {{name}}.")
    static let rollbackStatements = statements(
      "rollback_statements",
      """
      Statements to run after a failed creation: {{name}}. PostgreSQL needs none, because the creation is one \
      transaction.
      """)
    static let renewStatements = statements(
      "renew_statements",
      """
      Statements that extend the user's validity: {{name}}, {{expiration}}. Users of MySQL do not expire, so \
      without statements a renewal changes only the lease.
      """)

    /// A list of statements. A string is a list of one statement, also if it contains a list in JSON: what this means
    /// depends on the database. An empty string is an empty list.
    static func statements(_ name: String, _ help: String) -> Field<[String]> {
      Field(name, kind: .strings, help: help) { (raw) throws(FieldMismatch) in
        if let text = raw.stringValue?.trimmingWhitespace() { return text.isEmpty ? [] : [text] }
        return try Coercion.strings(raw, splitting: false).filter { !$0.isEmpty }
      }.asFreeText
    }
  }
}
