internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Tokens

extension TokenEndpoints {
  static let roleRoutes: [Route<TokenEndpoints>] = [
    Route("roles", summary: "List the roles").listing(\.roles),
    Route("roles/", summary: "List the roles").listing(\.roles),
    Route(
      "roles/{role_name}", fields: [roleName], summary: "Read, write and delete a role",
      help:
        "A write changes only the fields that it contains. Existing tokens keep their properties, but the role's "
        + "current TTLs apply when they are renewed.",
      [.read: { engine, call in try engine.role(call.capture("role_name")).map { .data($0.responseFields) } ?? .none }]
    ).storing(\.roles) { engine, role, call in
      .warnings(try role.warnings(for: call, mountMaxTTL: engine.context.settings().maxTTL))
    },
  ]

  static let roleName: FieldDescription = Field.string("role_name", "The role's name.").description
  static let roleFolder = "role/"
  private var roles: StoredCollection<TokenRole> {
    StoredCollection(context.storage, Self.roleFolder, cache: decodedRoles)
  }

  /// The role with that name, or nil if it does not exist.
  func role(_ name: String) throws -> TokenRole? {
    var role = try roles[name].get()
    role?.name = name
    return role
  }
}
