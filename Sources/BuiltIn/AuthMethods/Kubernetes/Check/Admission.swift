internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import TokenParameters

/// Tells whether a role admits a ServiceAccount, and what a login would get. It needs no token of the ServiceAccount,
/// which may not exist yet.
extension KubernetesMethod {
  private static let role = Field.string("name", "The name of the role. Case-insensitive.")
  private static let account = Field.string("service_account_name", "The name of the ServiceAccount.", required: true)
  private static let namespace = Field.string(
    "service_account_namespace", "The namespace of the ServiceAccount.", required: true)
  private static let audiences = Field.commaStrings("audiences", "The audiences of its token, if they are known.")

  static let admissionRoutes: [Route<KubernetesMethod>] = [
    Route(
      "role/{name}/admission", traits: .pureUpdates, outbound: [.update],
      fields: [role.description, account.description, namespace.description, audiences.description],
      summary: "Check whether a role admits a ServiceAccount, and which policies it gets",
      help: "Nobody is logged in.", [.update: { engine, call in try engine.admission(call) }])
  ]

  private func admission(_ call: Call) throws -> Reply {
    let name = try call.required(Self.account)
    let account = ServiceAccount(namespace: try call.required(Self.namespace), name: name, uid: "")
    guard let role = try roles[call.capture("name")].get() else { return .none }
    let objection = try objection(to: account, audiences: call[Self.audiences] ?? [], role)
    let aliasName = role.aliasSource == .uid ? "" : account.namespace + "/" + account.name
    return .data([
      "admitted": .bool(objection == nil), "objection": .string(objection ?? ""),
      "needs_audience": .bool(!role.audience.isEmpty),
      "token_policies": .strings(role.token.policies), "token_no_default_policy": .bool(role.token.noDefaultPolicy),
      // Only the cluster knows the uid.
      "alias_name": .string(aliasName),
      "alias_metadata": [
        "service_account_name": .string(account.name), "service_account_namespace": .string(account.namespace),
      ],
    ])
  }

  /// What a login would object to. Nil if the role admits the account.
  private func objection(to account: ServiceAccount, audiences: [String], _ role: KubernetesRole) throws -> String? {
    if !role.audience.isEmpty, !audiences.isEmpty, !StringSet(audiences).contains(role.audience) {
      return "the role requires another audience than \(audiences.joined(separator: ", "))"
    }
    if !role.admits(accountName: account.name) {
      return "bound_service_account_names of the role does not contain \"\(account.name)\""
    }
    if role.admits(namespace: account.namespace) { return nil }
    let missing = "bound_service_account_namespaces of the role does not contain \"\(account.namespace)\""
    guard !role.selectorText.isEmpty, let configuration = try configuration() else { return missing }
    do throws(EngineError) {
      let server = apiServer(configuration.value, caller: nil)
      try Self.callOut { () throws(EngineError) in try server.check(account, role.selectorText) }
      return nil
    } catch { return missing + ", and its labels do not admit it: \(error.description)" }
  }
}
