internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

extension AppRoleMethod {
  private static let creationFields = [
    AppRoleFields.roleName.description, AppRoleFields.metadata.description, AppRoleFields.cidrList.description,
    AppRoleFields.tokenBlocks.description, AppRoleFields.uses.description, AppRoleFields.ttl.description,
  ]

  static let routes = roleRoutes + RoleFieldEndpoint.all.map(\.route) + secretIDRoutes

  private static let roleRoutes: [Route<AppRoleMethod>] = [
    Route(
      "login", traits: [.login, .nonBlocking],
      fields: [AppRoleFields.roleID.description.asIdentifier, AppRoleFields.secretID.description.asIdentifier],
      summary: "Log in with a role's RoleID and one of its SecretIDs",
      loginName: { engine, call in try engine.loginRole(call).roleID },
      loginRole: { engine, call in try engine.loginRole(call).name },
      [.update: { engine, call in try engine.login(call) }]),
    Route("role/", summary: "List the roles").listing(\.roles, paged: true),
    Route(
      "role/{role_name}", fields: [AppRoleFields.roleName.description], summary: "Read, write and delete a role",
      help: """
        A write changes only the fields that it contains. Deleting a role deletes its SecretIDs. Its tokens can \
        then no longer be renewed. After a change, they keep their policies, but get the new TTLs. Tokens outlive \
        their SecretID.
        """,
      otherPaths: { engine, call in try engine.endpointsOfChangedFields(call) },
      [
        .update: { engine, call in try engine.writeRole(call) },
        .delete: { engine, call in try engine.deleteRole(call) },
      ]
    ).storing(\.roles),
    Route(
      "role/{role_name}/role-id", fields: [AppRoleFields.roleName.description, AppRoleFields.roleID.description],
      summary: "Read or set a role's RoleID",
      otherPaths: { _, call in call.operation == .read ? [] : ["role/" + name(call)] },
      [
        .read: { engine, call in
          guard let role = try engine.roles[name(call)].get() else { return .none }
          return .data(["role_id": .string(role.roleID)])
        },
        .update: { engine, call in
          try engine.change(call) { $0.roleID = try call.required(AppRoleFields.roleID) }
        },
      ]),
    Route(
      "role/{role_name}/local-secret-ids", fields: [AppRoleFields.roleName.description],
      summary: "Whether SecretIDs stay in this cluster", otherPaths: { _, call in ["role/" + name(call)] },
      [
        .read: { engine, call in
          guard let role = try engine.roles[name(call)].get() else { return .none }
          return .data(["local_secret_ids": .bool(role.hasLocalSecretIDs)])
        }
      ]),
  ]

  private static let secretIDRoutes: [Route<AppRoleMethod>] = [
    Route(
      "role/{role_name}/secret-id/", traits: [.nonBlocking, .changesData], fields: creationFields + ListPage.fields,
      summary: "Create a SecretID, or list the accessors of the SecretIDs",
      [
        .update: { engine, call in try engine.createSecretID(call) },
        .list: { engine, call in try engine.listSecretIDs(call) },
      ]),
    Route(
      "role/{role_name}/custom-secret-id", traits: .changesData,
      fields: creationFields + [AppRoleFields.secretID.description],
      summary: "Create a SecretID with a given value", otherPaths: { _, call in ["role/\(name(call))/secret-id"] },
      [.update: { engine, call in try engine.createCustomSecretID(call) }]),
    Route(
      "role/{role_name}/secret-id/lookup", traits: .keepsConfiguration,
      fields: [AppRoleFields.roleName.description, AppRoleFields.secretID.description.asIdentifier],
      summary: "Read the properties of a SecretID",
      [.update: { engine, call in try engine.lookUpSecretID(call) }]),
    Route(
      "role/{role_name}/secret-id/destroy", traits: .changesData,
      fields: [AppRoleFields.roleName.description, AppRoleFields.secretID.description.asIdentifier],
      summary: "Destroy a SecretID",
      [
        .update: { engine, call in try engine.destroySecretID(call) },
        .delete: { engine, call in try engine.destroySecretID(call) },
      ]),
    Route(
      "role/{role_name}/secret-id-accessor/lookup", traits: .keepsConfiguration,
      fields: [AppRoleFields.roleName.description, AppRoleFields.accessor.description.asIdentifier],
      summary: "Read the properties of the SecretID with an accessor",
      [.update: { engine, call in try engine.lookUpAccessor(call) }]),
    Route(
      "role/{role_name}/secret-id-accessor/destroy", traits: .changesData,
      fields: [AppRoleFields.roleName.description, AppRoleFields.accessor.description.asIdentifier],
      summary: "Destroy the SecretID with an accessor",
      [
        .update: { engine, call in try engine.destroyAccessor(call) },
        .delete: { engine, call in try engine.destroyAccessor(call) },
      ]),
    Route(
      "tidy/secret-id", traits: .deletesByAge, summary: "Delete expired SecretIDs",
      [.update: { engine, call in try engine.tidy(call) }]),
    checkRoute,
  ]

  /// A write to an existing role does what the endpoints of its fields do.
  private func endpointsOfChangedFields(_ call: Call) throws -> [String] {
    guard call.operation.isWrite, try roles[Self.name(call)].get() != nil else { return [] }
    let changed = RoleFieldEndpoint.all.filter { endpoint in endpoint.fields.contains { call.fields[$0.name] != nil } }
    return (changed.map(\.path) + (call.has(AppRoleFields.roleID) ? ["role-id"] : [])).map { call.path + "/" + $0 }
  }
}
