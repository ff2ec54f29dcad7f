internal import Client
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

/// The policies and the role of one namespace without which nobody might be able to undo a deletion: those of the
/// command's token and of emergency accesses.
struct LoginNeeds {
  private let namespace: String
  private let client: APIClient
  /// The response of `lookup-self`.
  private let token: JSONObject
  private var ownPolicies: StringSet = []
  private var emergency: EmergencyPolicies?

  /// - Parameters:
  ///   - namespace: below that of the command.
  ///   - client: for that namespace.
  ///   - token: nil if it is unknown. Then it needs nothing.
  ///   - readsEmergencyAccesses: false if no policy is deleted, because reading them needs `sudo`.
  init(in namespace: String, _ client: APIClient, token: JSONObject?, readsEmergencyAccesses: Bool) throws(APIError) {
    self.namespace = namespace
    self.client = client
    self.token = token ?? [:]
    if readsEmergencyAccesses { emergency = try emergencyPolicies() }
    var names = try policiesOfGroups(self.token["external_namespace_policies"]?.objectValue ?? [:])
    if namespace.isEmpty { names += ["policies", "identity_policies"].flatMap { token?[$0]?.arrayValue ?? [] } }
    ownPolicies = StringSet(names.compactMap { $0.stringValue?.lowercased() })
  }

  static func token(of client: APIClient) throws(APIError) -> JSONObject? {
    try client.stored("auth/token/lookup-self")?.data
  }

  /// The warning that the object of a deletion is kept. Nil if no login needs it.
  func objection(to deletion: Change) -> String? {
    let object = deletion.object
    let accesses = emergency?.accesses(endedBy: deletion) ?? []
    let isOwn = object.kind.isLoginRole ? isOwnRole(object) : ownPolicies.contains(object.name.lowercased())
    guard !accesses.isEmpty || isOwn else { return nil }
    let user = accesses.isEmpty ? "this command's token" : "the emergency access \(accesses.joined(separator: ", "))"
    return "Kept \(object.title), because \(user) needs it. "
      + "Declare it, or delete it with -allow-destroy=\(namespace)\(object.shortPath)"
  }

  private func isOwnRole(_ role: ConfigurationObject) -> Bool {
    guard namespace.isEmpty, token["path"]?.stringValue?.hasPrefix("auth/\(role.mount)/") == true else { return false }
    let metadata = token["meta"]
    if let name = (metadata?["role"] ?? metadata?["cert_name"])?.stringValue { return name.lowercased() == role.name }
    // A login with an IAM principal does not name its role, so each one counts that could have given the token.
    let policies = (role.fields["token_policies"]?.arrayValue ?? []).compactMap(\.stringValue)
    return policies.allSatisfy { ownPolicies.contains($0.lowercased()) }
  }

  /// Nil for a tenant, which has no emergency accesses.
  private func emergencyPolicies() throws(APIError) -> EmergencyPolicies? {
    guard namespace.isEmpty else { return nil }
    do throws(APIError) { return try EmergencyPolicies.read(client) } catch {
      guard error.code == .onlyInRootNamespace else { throw error }
      return nil
    }
  }

  /// What the groups of this namespace give a token from above. Tenants can add anybody to their groups, so the
  /// policies from other namespaces count only if the token may not ask for the ID of this one.
  private func policiesOfGroups(_ byNamespaceID: JSONObject) throws(APIError) -> [JSONValue] {
    guard !byNamespaceID.isEmpty, let parent = client.inParentNamespace,
      let name = client.configuration.namespace.split(separator: "/").last
    else { return [] }
    do throws(APIError) {
      let id = try parent.stored("sys/namespaces/\(name)")?.data?["id"]?.stringValue
      return id.flatMap { byNamespaceID[$0]?.arrayValue } ?? []
    } catch {
      guard error.status == 403, error.isFromServer else { throw error }
      return byNamespaceID.members.flatMap { $0.value.arrayValue ?? [] }
    }
  }
}
