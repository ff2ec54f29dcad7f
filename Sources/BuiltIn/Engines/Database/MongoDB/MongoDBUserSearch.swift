internal import JSONText
internal import Primitives

/// Finds the database of a user whose lease does not record it.
struct MongoDBUserSearch {
  static let invalidResponse: DatabaseError = DatabaseError("MongoDB's response about its users cannot be read")

  /// Runs a command that reads. Returns nil if the engine's user lacks the privilege.
  let query: (JSONObject) throws(DatabaseError) -> JSONValue?

  /// - Throws: if the engine's user may not look into each database in which it can have created the user.
  func databases(withUser name: String) throws(DatabaseError) -> [String] {
    let everywhere: JSONObject = [
      "usersInfo": .object(["forAllDBs": true]), "filter": .object(["user": .string(name)]),
    ]
    if let response = try query(everywhere) { return try Self.databases(in: response) }
    let managed = try managedDatabases()
    let users = managed.map { JSONValue.object(["user": .string(name), "db": .string($0)]) }
    guard !managed.isEmpty, !managed.contains(""), let response = try query(["usersInfo": .array(users)]) else {
      throw DatabaseError("cannot find the database of the user \(name): the connection's user needs viewUser")
    }
    return try Self.databases(in: response)
  }

  /// Where the engine's user may create users. The empty name stands for all databases.
  private func managedDatabases() throws(DatabaseError) -> [String] {
    let status = try query(["connectionStatus": 1, "showPrivileges": true])
    let privileges = status?["authInfo"]?["authenticatedUserPrivileges"]?.arrayValue ?? []
    return privileges.filter { $0["actions"]?.arrayValue?.contains("createUser") == true }
      .map { $0["resource"]?["db"]?.stringValue ?? "" }
  }

  private static func databases(in response: JSONValue) throws(DatabaseError) -> [String] {
    guard let users = response["users"]?.arrayValue else { throw invalidResponse }
    return StringSet(users.compactMap { $0["db"]?.stringValue }).sorted()
  }
}
