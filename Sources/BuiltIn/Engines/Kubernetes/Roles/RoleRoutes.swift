internal import EngineAPI
internal import JSONText
internal import Primitives

extension KubernetesMount {
  static let name = Field.string("name", "The role's name.")

  static let roleRoutes: [Route<KubernetesMount>] = [
    Route("roles/", summary: "The names of all roles").listing(\.roles),
    Route(
      "roles/{name}", fields: [name.description], summary: "A role: for which ServiceAccounts it issues tokens",
      help: """
        A role needs one of service_account_name, kubernetes_role_name and generated_role_rules. With the last two, each \
        request creates a ServiceAccount, which is deleted at the end of its lease.
        """,
      [
        .read: { mount, call in
          let name = call.capture(name.name)
          guard var fields = try mount.roles[name].get()?.responseFields else { return .none }
          fields["name"] = .string(name)
          return .data(fields.sorted)
        }
      ]
    ).storing(\.roles),
  ]
}
