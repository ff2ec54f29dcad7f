internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

/// The access that a question is about: that to one path, some policies, or else all of it.
struct AccessScope {
  private let policies: StringSet
  private let home: Namespace
  /// The path, and the secrets that share a value with it.
  private var places: [(path: String, call: Call)] = []
  private var accesses: [PathAccess] = []
  private(set) var gaps: [String] = []

  /// - Parameter path: empty for none.
  init(path: String, policies: [String], _ call: Call) throws {
    guard path.isEmpty || policies.isEmpty else { throw EngineError.invalid("give either a path or policies") }
    self.policies = StringSet(policies.map { $0.lowercased() })
    home = try call.namespace
    if path.isEmpty { return }
    let destination = try call.authorisedDestination(of: path)
    let copies = try CopyLinks(destination.call).rows(at: destination.path).compactMap { $0["path"]?.stringValue }
    places = ([destination.path] + copies).map { ($0, destination.call) }
    accesses = try places.map { [home] in try PathAccess($0.path, $0.call, holdersOf: home) }
    if accesses.contains(where: \.needsTokens) { gaps.append(PathAccess.onlyTokensTried) }
    if accesses.flatMap(\.actions).contains(where: \.verdictForAnybody.isAllowed) {
      gaps.append("This path needs no policy.")
    }
  }

  var isAll: Bool { places.isEmpty && policies.isEmpty }

  /// Those policies of the combination that give such access.
  mutating func policies(
    of holder: PolicyHolder, _ combination: PolicyCombination
  ) throws -> (own: StringSet, below: Set<PolicyName>) {
    if places.isEmpty { return (StringSet(try combination.sources.flatMap(\.policies).filter(counts)), []) }
    let verdict = try verdict(of: holder, [combination])
    return (verdict.policies, verdict.policiesBelow)
  }

  /// - Parameter namespace: that of the token.
  mutating func includes(token: PolicyHolder, in namespace: Namespace, _ directory: HolderDirectory) throws -> Bool {
    if isAll { return true }
    if namespace.id == home.id {
      if places.isEmpty { return try (token.policies + token.identityPolicies).contains(where: counts) }
      return try !verdict(of: token, directory.combinations(of: token)).isEmpty
    }
    return try places.contains { path, call in
      guard try call.namespace.lineage.contains(where: { $0.id == namespace.id }) else { return false }
      var access = try PathAccess(path, call, holdersOf: namespace)
      return try !access.verdict(of: token, [PolicyCombination(sources: [token])]).isEmpty
    }
  }

  /// Taking away a policy that only denies would add access.
  private func counts(_ policy: String) throws -> Bool {
    guard policies.isEmpty ? policy != "default" : policies.contains(policy) else { return false }
    return try home.policies.policy(policy)?.onlyDenies != true
  }

  private mutating func verdict(of holder: PolicyHolder, _ logins: [PolicyCombination]) throws -> PathAccess.Verdict {
    var result = PathAccess.Verdict()
    for index in accesses.indices { result.add(try accesses[index].verdict(of: holder, logins)) }
    return result
  }
}
