internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

extension KubernetesMethod: StoresRoles {
  static let roleRoutes = makeRoleRoutes(
    RoleFields.all,
    writes:
      "A write changes the fields that it contains. One that names namespaces and no selector removes the selector.")

  func roleFields(_ name: String) throws -> JSONObject? { try role(named: name)?.responseFields }

  func writeRole(_ name: String, _ call: Call) throws -> Reply {
    let key = Self.roleKey(name)
    let role = try storage.transaction { transaction in
      var role = try transaction.get(key).map { try KubernetesRole($0) } ?? KubernetesRole()
      try role.update(from: call)
      transaction.put(key, role.encoded)
      return role
    }
    guard role.audience.isEmpty else { return .none }
    if try configuration()?.value.validatesLocally == true {
      return .warning("nobody can log in with this role: local_validation is on, and the role has no audience")
    }
    return .warning("the role has no audience, so it also accepts tokens that were made for other services")
  }
}
