internal import JSONText
internal import Primitives

/// The creation statement of a role: `{"db": "admin", "roles": [{"role": "read", "db": "shop"}]}`.
struct MongoDBRoles: Equatable {
  static let defaultDatabase = "admin"

  /// The database to which the user belongs.
  var database: String
  /// As the command `createUser` expects them.
  var roles: [JSONValue]

  /// - Parameter statements: only the first one counts.
  init(_ statements: [String]) throws(DatabaseError) {
    guard let object = Self.object(statements) else {
      throw DatabaseError("creation_statements must be an object in JSON with the members db and roles")
    }
    let database = Self.database(object)
    self.database = database
    guard let roles = object["roles"]?.arrayValue, !roles.isEmpty else {
      throw DatabaseError("roles array is required in creation statement")
    }
    self.roles = try roles.map { (role) throws(DatabaseError) in
      guard let name = role.stringValue ?? role.objectValue?["role"]?.stringValue else {
        throw DatabaseError("each role in the creation statement needs a name in the member role")
      }
      let owner = role.objectValue?["db"]?.stringValue ?? ""
      return .object(["role": .string(name), "db": .string(owner.isEmpty ? database : owner)])
    }
  }

  private static func object(_ statements: [String]) -> JSONObject? {
    (try? JSONParser.parse(statements.first ?? ""))?.objectValue
  }

  private static func database(_ object: JSONObject?) -> String {
    let name = object?["db"]?.stringValue ?? ""
    return name.isEmpty ? defaultDatabase : name
  }

  /// The member `db` of the first statement, of a creation or a revocation. Nil if there is no statement.
  static func database(in statements: [String]) -> String? { object(statements).map(database) }
}
