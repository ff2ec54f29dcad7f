internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let path: Field<String> = .string(
    "path", "The API path of an object that the caller may change.", required: true)
}

/// The routes that record which objects `config apply` manages, so that people can be warned that it would undo a
/// manual change.
extension SystemEngine {
  private static let maxOwners: Int = 20

  static let ownerRoutes: [Route<SystemEngine>] = [
    Route(
      "config/owners/", summary: "List the sets of files that `config apply` has announced",
      [.list: { .keys(try $1.namespace.configurationOwners.names()) }]),
    Route(
      "config/owners/{name}", traits: [.keepsConfiguration, .replacesObject],
      fields: [.name("The name of the set of files.")] + ConfigurationOwner.fields,
      summary: "The objects that a set of files declares", help: "A write responds with what it has stored.",
      [
        .read: { try owner($1).get().map { .data($0.responseFields) } ?? .none }, .update: { try writeOwner($1) },
        .delete: { try deleteOwner($1) },
      ]),
    Route(
      "internal/ui/owner", traits: .noPolicy, fields: [Fields.path.description],
      summary: "The set of files that would undo a change at a path",
      help: "For a declared object, `owners` names all sets that declare it, in its namespace and in those above.",
      [.read: { .data(try claim($1)) }]),
  ]

  private static func owner(_ call: Call) throws -> StoredRecord<ConfigurationOwner> {
    try call.namespace.configurationOwners[call.capture("name")]
  }

  private static func writeOwner(_ call: Call) throws -> Reply {
    let earlier = try owner(call).get()
    if earlier == nil, try call.namespace.configurationOwners.names().count >= maxOwners {
      throw EngineError.invalid("there are already \(maxOwners) owners: delete one")
    }
    var record = ConfigurationOwner()
    try record.update(from: call, isNew: true)
    if let earlier, call.fields["removed"] == nil { record.rememberObjects(of: earlier) }
    if earlier?.encoded != record.encoded { try owner(call).put(record) }
    return .data(record.responseFields)
  }

  private static func deleteOwner(_ call: Call) throws -> Reply {
    try owner(call).delete()
    return .none
  }

  private static func claim(_ call: Call) throws -> JSONObject {
    let session = try call.session
    let namespace = try call.namespace
    let asked = try call.required(Fields.path)
    // Only a caller with rights on a path may learn which configuration files manage it. A group that does not exist
    // yet has no such path, so rights on `identity/group` count too.
    let ways: [String] = [asked] + (asked.hasPrefix("identity/group/name/") ? ["identity/group"] : [])
    guard
      try ways.contains(where: { way in
        try [Operation.read, .update, .delete].contains { try session.wouldAllow($0, path: way) }
      })
    else { return ["owner": .null] }
    // Configuration files refer to groups by name, so a path with a group's ID is converted to one with its name.
    let group = asked.after(prefix: "identity/group/id/").flatMap { namespace.identity.group(id: String($0)) }
    let path = group.map { "identity/group/name/" + $0.name } ?? asked
    let claims = try namespace.lineage.flatMap { home in
      try home.configurationOwners.names().compactMap { name in
        let way = namespace.path.relative(to: home.path)?.description ?? ""
        var claim = try home.configurationOwners[name].get()?.claim(to: way + path)
        claim?["owner"] = .string(name)
        return claim
      }
    }
    let declaring = claims.filter { $0["declared"] == true }
    guard var claim = declaring.first else { return claims.first ?? ["owner": .null] }
    claim["owners"] = .array(declaring.compactMap { $0["owner"] })
    return claim
  }
}
