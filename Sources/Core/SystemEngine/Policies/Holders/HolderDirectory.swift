internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

/// The holders of policies in a namespace, and how their policies come together in tokens. Entities and tokens are too
/// numerous to be kept here: reports bring them one at a time.
struct HolderDirectory {
  /// For reading the auth methods, and for each evaluation.
  static let timeLimit: TimeSpan = .seconds(5)

  private let identity: IdentityStore
  /// By the accessor of their mount.
  private var methods: StringMap<AuthMethodHolders> = [:]
  private(set) var groups: StringMap<PolicyHolder> = [:]
  private let accessRoles: [PolicyHolder]
  private(set) var all: [PolicyHolder] = []
  /// What could not be read.
  private(set) var gaps: [String] = []

  /// - Parameters:
  ///   - entity: reads only what concerns it.
  ///   - method: reads no other auth method.
  ///   - policy: a name that counts even if no such policy is stored.
  init(for entity: Entity? = nil, method: Mount? = nil, policy: String? = nil, _ call: Call) throws {
    let namespace = try call.namespace
    identity = namespace.identity
    accessRoles = try Self.accessRoles(of: namespace)
    let mounts = namespace.mounts.all(.auth)
    readMethods(
      method.map { [$0] }
        ?? mounts.filter { mount in entity?.aliases.contains { $0.mountAccessor == mount.entry.accessor } ?? true },
      policyNames: try namespace.policies.names() + (policy.map { [$0] } ?? []), call)
    for group in entity.map({ namespace.identity.groups(of: $0.id) }) ?? namespace.identity.groups {
      let mount = group.alias.flatMap { alias in mounts.first { $0.entry.accessor == alias.mountAccessor } }
      let holder = PolicyHolder(group, mount: mount)
      groups[group.id] = holder
      all.append(holder)
    }
    if entity == nil, method == nil { all += try Self.emergencyAccesses(call) + accessRoles }
  }

  /// Whether the members of a group with this name can request temporary access.
  func isRequesterGroup(_ name: String) -> Bool {
    accessRoles.contains { $0.details.texts("requester_groups").contains { $0.lowercased() == name.lowercased() } }
  }

  /// The sets of policies with which the holder can send requests.
  func combinations(of holder: PolicyHolder) -> [PolicyCombination] {
    switch holder.kind {
    case .entity:
      let inherited: [PolicyHolder] = [holder] + groups(ofEntity: holder.id)
      var logins = (holder.entity?.aliases ?? []).flatMap { self.logins(of: $0) }
      if logins.allSatisfy({ $0.uncertain != nil }) { logins.append(PolicyCombination(sources: [])) }
      logins += holder.tokens.map { PolicyCombination(sources: [$0]) }
      let own = StringSet(inherited.groupIDs)
      logins += accessRoles.filter { role in
        role.details.texts("requester_groups").contains { own.contains(identity.group(name: $0)?.id ?? "") }
      }.map { PolicyCombination(sources: [], uncertain: $0) }
      return logins.map { PolicyCombination(sources: inherited + $0.sources, uncertain: $0.uncertain) }
    case .token:
      let inherited = holder.entity.map { [PolicyHolder($0)] + groups(ofEntity: $0.id) } ?? []
      return [PolicyCombination(sources: [holder] + inherited)]
    case .group: return [PolicyCombination(sources: lineage(ofGroup: holder.id))]
    case .role, .user, .groupMapping, .authMethod, .tokenRole, .emergencyAccess, .accessRole:
      let method = holder.mount.flatMap { methods[$0.entry.accessor] }
      return [PolicyCombination(sources: method?.sources(with: holder) ?? [holder])]
    }
  }

  func logins(of alias: Alias) -> [PolicyCombination] { methods[alias.mountAccessor]?.logins(of: alias) ?? [] }

  func groups(ofEntity id: String) -> [PolicyHolder] { identity.groups(of: id).compactMap { groups[$0.id] } }

  /// The group, and all that contain it.
  private func lineage(ofGroup id: String) -> [PolicyHolder] {
    var found: StringSet = [id]
    var open: [String] = [id]
    while let next = open.popLast() {
      open += identity.parentIDs(of: next).filter { found.insert($0).inserted }
    }
    return found.sorted().compactMap { groups[$0] }
  }

  private mutating func readMethods(_ mounts: [Mount], policyNames: [String], _ call: Call) {
    let deadline = Deadline(after: Self.timeLimit)
    for mount in mounts {
      let method = AuthMethodHolders(mount, policyNames: policyNames, until: deadline, call)
      methods[mount.entry.accessor] = method
      all += method?.all ?? []
      if mount.engine.external != nil {
        gaps.append("The roles and users of \(mount.entry.requestPath) are unknown, because it is a plugin.")
      } else if method?.isComplete != true {
        gaps.append("Not all roles and users of \(mount.entry.requestPath) could be read.")
      }
    }
  }

  private static func emergencyAccesses(_ call: Call) throws -> [PolicyHolder] {
    guard try call.namespace.id.isRoot else { return [] }
    let store = try call.active.state.emergencyAccess
    return store.names.compactMap { name in
      guard let fields = store.properties(name, now: call.now), fields["state"] == "ready" else {
        return nil
      }
      return PolicyHolder(
        .emergencyAccess, name: name, path: "sys/emergency-access/" + name, policies: fields.texts("policies"))
    }
  }

  private static func accessRoles(of namespace: Namespace) throws -> [PolicyHolder] {
    try namespace.accessRoles.names().compactMap { name in
      guard let fields = try namespace.accessRoles[name].get()?.responseFields else { return nil }
      return PolicyHolder(
        .accessRole, name: name, path: "sys/access/roles/" + name, policies: fields.texts("policies"),
        details: [
          "requester_groups": .strings(fields.texts("requester_groups")), "approvals": fields["approvals"] ?? 0,
        ])
    }
  }
}
