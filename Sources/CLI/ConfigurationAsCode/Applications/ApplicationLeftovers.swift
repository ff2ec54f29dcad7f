package import Client
internal import JSONText
internal import Primitives

extension DeclaredConfiguration {
  /// The policies and login roles of this namespace that an `app` block has generated, and that these files do not
  /// declare: those of a removed application, and the role that an application no longer asks for. What the token may
  /// not read is left out, because such a token cannot have applied it either.
  /// - Parameters:
  ///   - state: what the comparison has read.
  ///   - client: of the command.
  package func leftovers(in state: ServerState, _ client: APIClient) throws(APIError) -> [ConfigurationObject] {
    let reader = ServerReader(client, namespace: namespace, unknownPath: .isAbsent)
    let paths = StringSet(objects.map(\.path))
    var stored = state.objects
    if !objects.contains(where: { $0.kind.name == "policy" }) {
      let kinds = ObjectKinds.all.filter { $0.name == "policy" }
      stored = try Self.ifAllowed { () throws(APIError) in try reader.read(kinds).objects } ?? []
    }
    var found: [ConfigurationObject] = []
    for var policy in stored where policy.kind.name == "policy" && !paths.contains(policy.path) {
      guard let app = PolicyHeading.application(of: policy) else { continue }
      policy.app = app
      found.append(policy)
    }
    for app in (found.map(\.app) + applications.map(\.name)).withoutDuplicates() {
      for role in possibleRoles(of: app) where !paths.contains(role.path) && role.isAddressable {
        // With the table of auth methods at hand, most questions for a role that cannot exist are saved.
        let knowsMethods = state.mountTypes.keys.contains { $0.hasPrefix("sys/auth/") }
        if knowsMethods, state.mountTypes[role.ownerPath ?? ""] == nil { continue }
        guard var existing = try Self.ifAllowed({ () throws(APIError) in try reader.stored(role) }),
          isGenerated(existing, like: role)
        else { continue }
        existing.namespace = namespace
        existing.app = app
        found.append(existing)
      }
    }
    return found
  }

  private func possibleRoles(of app: String) -> [ConfigurationObject] {
    [("kubernetes_role", "kubernetes", "policy"), ("jwt_role", "pipeline", "ops_policy")]
      .compactMap { kind, setting, policy in
        ObjectKinds.named(kind).map {
          var role = ConfigurationObject(
            $0, mount: defaults.value(setting + "_mount", app), name: defaults.value(setting + "_role", app),
            fields: ["token_policies": .strings([defaults.value(policy, app)])])
          role.app = app
          return role
        }
      }
  }

  /// People also write roles with these names for an application's policies.
  private func isGenerated(_ role: ConfigurationObject, like model: ConfigurationObject) -> Bool {
    let policies = role.canonical("token_policies")
    let own = model.canonical("token_policies")
    guard role.kind.name == "kubernetes_role" else {
      return policies == own && role.fields["bound_claims"]?["iss"] != nil
    }
    // An application's further policies give access even without its own.
    let hasOwn = own?.arrayValue?.allSatisfy { policies?.arrayValue?.contains($0) == true } == true
    return policies == own || hasOwn && role.text("audience") == defaults.value("kubernetes_audience", model.app)
  }

  private static func ifAllowed<Value>(_ read: () throws(APIError) -> Value?) throws(APIError) -> Value? {
    do throws(APIError) { return try read() } catch {
      guard error.status == 403, error.isFromServer else { throw error }
      return nil
    }
  }
}
