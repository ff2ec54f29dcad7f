internal import HCL
internal import JSONText
internal import Primitives

/// Finds database roles that the server would accept, but that could never create a user.
struct DatabaseConnections {
  /// Declared ones come first, since they replace those of the server.
  private let all: [ConfigurationObject]
  /// The mounts with declared connections. The connections of others may not have been read.
  private let mounts: StringSet

  init(declared: [ConfigurationObject], existing: [ConfigurationObject]) {
    let own = declared.filter { $0.kind.name == "database_connection" }
    all = own + existing.filter { $0.kind.name == "database_connection" }
    mounts = StringSet(own.map(\.mount))
  }

  func refusal(_ change: Change) -> String? {
    let role = change.object
    guard mounts.contains(role.mount), let name = change.fields.first(where: { $0.field == "db_name" })?.new.stringValue
    else { return nil }
    guard let connection = all.first(where: { $0.mount == role.mount && $0.name == name }) else {
      return "there is no database connection \(HCLText.quoted(name)) at \(HCLText.quoted(role.mount))"
    }
    // People disable roles by leaving them out, but a new application needs its role.
    let allowed = (connection.canonical("allowed_roles")?.arrayValue ?? []).compactMap(\.stringValue)
    if role.app.isEmpty || allowed.contains(where: { Glob.matches($0, role.name) }) { return nil }
    return "\(connection.title) does not allow this role. Add it to \"allowed_roles\""
  }
}
