internal import EngineAPI
internal import Primitives

extension KubernetesMethod {
  static let roleRoutes: [Route<KubernetesMethod>] = [
    Route("role/", summary: "List the roles").listing(\.roles, paged: true),
    Route(
      "role/{name}", fields: [.name("The name of the role. Case-insensitive.")],
      summary: "Read, write and delete a role",
      help:
        "A write changes the fields that it contains. One that names namespaces and no selector removes the selector."
    ).storing(\.roles) { engine, role, _ in
      guard role.audience.isEmpty else { return .none }
      if try engine.configuration()?.value.validatesLocally == true {
        return .warning("nobody can log in with this role: local_validation is on, and the role has no audience")
      }
      return .warning("the role has no audience, so it also accepts tokens that were made for other services")
    },
  ]
}
