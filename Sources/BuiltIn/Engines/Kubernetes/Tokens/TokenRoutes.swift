internal import EngineAPI
internal import JSONText
internal import KubernetesClient
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

extension KubernetesMount {
  private enum Fields {
    static let namespace = Field.string(
      "kubernetes_namespace", "The ServiceAccount's namespace. Optional if the role allows only one.")
    static let isClusterWide = Field.bool(
      "cluster_role_binding", "Give a new ServiceAccount the rights of its ClusterRole in the whole cluster.")
    static let ttl = Field.duration("ttl", "How long the token lasts. Kubernetes needs at least ten minutes.")
    static let audiences = Field.commaStrings("audiences", "The token's audiences. Default: the role's.")
  }

  static let createdAccountKind = "created-account"
  static let existingAccountKind = "existing-account"

  static let tokenRoutes: [Route<KubernetesMount>] = [
    Route(
      "creds/{name}", traits: .issuesCredentials, outbound: [.update],
      fields: [
        name.description, Fields.namespace.description, Fields.isClusterWide.description, Fields.ttl.description,
        Fields.audiences.description,
      ], summary: "Issue a token of a ServiceAccount, with a lease",
      [.update: { mount, call in try mount.issue(call) }])
  ]

  private func issue(_ call: Call) throws -> Reply {
    let name = call.capture(Self.name.name)
    guard let role = try roles[name].get() else { throw EngineError.invalid("role '\(name)' does not exist") }
    let isClusterWide = try call[Fields.isClusterWide] ?? false
    if isClusterWide && role.kind != .clusterRole {
      throw EngineError.invalid("a ClusterRoleBinding cannot ref a Role")
    }
    let namespace = try namespace(try call[Fields.namespace] ?? "", role)
    let cluster = try cluster()
    let time = try lifetime(try call[Fields.ttl] ?? .zero, role)
    let audiences = try call[Fields.audiences] ?? role.audiences ?? []

    func token(of account: String) throws -> Reply {
      let token: AccountToken
      do throws(KubernetesError) {
        token = try cluster.token(
          ObjectName(namespace: namespace, name: account), audiences: audiences, lifetime: time.ttl)
      } catch { throw AccountError(error, isFirstStep: !role.existingAccount.isEmpty) }
      return reply(token, account, namespace, time, now: call.now)
    }
    if !role.existingAccount.isEmpty {
      do { return try token(of: role.existingAccount) } catch let error as AccountError { throw error.response }
    }

    let rules = role.generatedRules.isEmpty ? JSONValue?.none : try role.rules()
    let account = try ObjectNames(template: role.nameTemplate).name(
      displayName: call.principal?.displayName ?? "", role: name, now: call.now, random: context.random)
    let objects = AccountObjects(name: account, namespace: namespace, role: role, isClusterWide: isClusterWide)
    return try creations.create(objects.owner, now: call.now, delete: deleteAccount) {
      try objects.create(rules: rules, in: cluster)
      var reply = try token(of: account)
      reply.lease?.kind = Self.createdAccountKind
      return reply
    }
  }

  private func reply(
    _ token: AccountToken, _ account: String, _ namespace: String, _ time: EffectiveTTL, now: Timestamp
  ) -> Reply {
    var reply = Reply.data(
      [
        "service_account_name": .string(account), "service_account_namespace": .string(namespace),
        "service_account_token": .string(token.token.withBytes { String(decoding: $0, as: UTF8.self) }),
      ], warnings: time.warnings)
    var ttl = time.ttl
    // API servers can have a limit of their own.
    let tolerance = TimeSpan.seconds(5)
    if token.expires + tolerance < now + ttl {
      ttl = .seconds(max(1, (token.expires - now).seconds))
      reply.warnings.append("the API server limits the token to \(ttl.goDescription)")
    }
    reply.lease = LeaseRequest(
      kind: Self.existingAccountKind, internalData: [:], ttl: ttl, maxTTL: ttl, renewable: false)
    return reply
  }

  // MARK: Requests and limits

  /// - Throws: 400 if the configuration is missing or names no API server.
  private func cluster() throws -> APIServerClient {
    guard let configuration = try configuration.get() else {
      throw EngineError.list(status: 400, ["could not load backend configuration: write config"])
    }
    do throws(AccountError) { return try configuration.client(pod: pod, http: context.http) } catch {
      throw EngineError.invalid(error.message)
    }
  }

  private func namespace(_ requested: String, _ role: KubernetesRoleRecord) throws -> String {
    let namespaces = role.namespaces ?? []
    if requested.isEmpty {
      if role.namespaceSelector.isEmpty, namespaces.count == 1, let only = namespaces.first, only != "*" {
        return only
      }
      throw EngineError.invalid("'kubernetes_namespace' is required unless the role has a single namespace specified")
    }
    if namespaces.contains(where: { $0 == "*" || $0 == requested }) { return requested }
    if !role.namespaceSelector.isEmpty {
      let cluster = try cluster()
      let object: KubernetesObject?
      do throws(KubernetesError) { object = try cluster.get(.namespace, ObjectName(name: requested)) } catch {
        throw AccountError(error).response
      }
      guard let object else { throw EngineError.invalid("namespaces \"\(requested)\" not found") }
      if try role.selector().matches(object.labels) { return requested }
    }
    throw EngineError.invalid(
      "kubernetes_namespace '\(requested)' is not present in role's allowed_kubernetes_namespaces or does not match "
        + "role's label selector allowed_kubernetes_namespace_selector")
  }

  /// The token cannot be renewed, so it lasts exactly as long as the lease.
  private func lifetime(_ requested: TimeSpan, _ role: KubernetesRoleRecord) throws(EngineError) -> EffectiveTTL {
    var ttl = requested > .zero ? requested : role.defaultTTL
    var warnings: [String] = []
    if role.maxTTL > .zero, ttl > role.maxTTL {
      warnings.append(
        "the ttl \(ttl.goDescription) is greater than the role's token_max_ttl, so the token lasts "
          + role.maxTTL.goDescription)
      ttl = role.maxTTL
    }
    let settings = context.settings()
    var limits = EffectiveTTL.Limits(defaultTTL: settings.defaultTTL, maxTTL: settings.maxTTL)
    limits.methodMaxTTL = role.maxTTL
    guard var granted = EffectiveTTL.granted(ttl, within: limits, age: .zero) else {
      throw .invalid("no time to live is left")
    }
    granted.warnings = warnings + granted.warnings
    return granted
  }
}
