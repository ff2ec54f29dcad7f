internal import EngineAPI
internal import Primitives
internal import StorageAPI

extension KubernetesMount {
  static let name = Field.string("name", "The role's name.")
  private static let roles = "roles/"

  static let roleRoutes: [Route<KubernetesMount>] = [
    Route(
      "roles/", summary: "The names of all roles",
      [.list: { mount, _ in .keys(try mount.storage.list(roles)) }]),
    Route(
      "roles/{name}", fields: [name.description] + RoleFields.all,
      summary: "A role: for which ServiceAccounts it issues tokens",
      help: """
        A role needs one of service_account_name, kubernetes_role_name and generated_role_rules. With the last two, each \
        request creates a ServiceAccount, which is deleted at the end of its lease.
        """,
      exists: { mount, call in try mount.storage.get(roles + call.capture(name.name)) != nil },
      [
        .read: { mount, call in
          let name = call.capture(name.name)
          return try mount.role(name).map { .data($0.responseFields(name: name)) } ?? .none
        },
        .update: { mount, call in
          let key = roles + call.capture(name.name)
          try mount.storage.transaction { transaction in
            var role = try transaction.get(key).map { try RoleRecord($0) } ?? RoleRecord()
            try role.update(from: call)
            transaction.put(key, role.bytes)
          }
          return .none
        },
        .delete: { mount, call in
          try mount.storage.delete(roles + call.capture(name.name))
          return .none
        },
      ]),
  ]

  func role(_ name: String) throws -> RoleRecord? {
    try storage.get(Self.roles + name).map { try RoleRecord($0.bytes) }
  }
}
