internal import EngineAPI
internal import Identity
internal import Kernel
internal import LoginMFA
internal import Primitives

/// The memberships and enforcements that reach from one namespace of an OpenBao into another.
struct NamespaceLinks: Sendable {
  /// The groups of namespaces above that a group contains, by its ID.
  private(set) var memberGroups: StringMap<[String]> = [:]
  /// Groups with members that are neither from their namespace nor from one above, as sentences.
  private(set) var obstacles: [String] = []
  /// The paths of enforcements of second factors that cover logins below their namespace. Here they would not.
  private(set) var inheritedEnforcements: [String] = []

  init(_ namespaces: [VaultNamespace]) throws {
    guard namespaces.count > 1 else { return }
    var homes: StringMap<NamespacePath> = [:]
    var groups: [(group: Group, home: NamespacePath)] = []
    var members: StringMap<[String]> = [:]
    for namespace in namespaces {
      let identities = IdentityConverter(namespace)
      for id in try identities.entityIDs() + namespace.mounts.map(\.entry.accessor) { homes[id] = namespace.path }
      for (group, parents) in try identities.groups() {
        homes[group.id] = namespace.path
        groups.append((group, namespace.path))
        for parent in parents { members[parent, default: []].append(group.id) }
      }
    }
    for (group, home) in groups {
      let foreign = (members[group.id] ?? []).filter { homes[$0] != home }
      memberGroups[group.id] = foreign
      let others = (foreign + group.memberEntityIDs).compactMap { homes[$0] }
      for other in StringSet(others.filter { !$0.contains(home) }.map(\.description)).sorted() {
        obstacles.append("the group \(home)\(group.name) has members from \(other), which is not above it")
      }
    }
    for namespace in namespaces {
      func isBelow(_ path: NamespacePath) -> Bool { path != namespace.path && namespace.path.contains(path) }
      for rule in try MFAConverter.enforcements(in: namespace.vault) {
        let named = (rule.mountAccessors + rule.groupIDs + rule.entityIDs).compactMap { homes[$0] }
        let coversType = namespaces.filter { isBelow($0.path) }.flatMap(\.mounts).contains {
          $0.entry.mountClass == .auth && rule.mountTypes.contains($0.entry.type)
        }
        if coversType || named.contains(where: isBelow) {
          inheritedEnforcements.append("\(namespace.path)identity/mfa/login-enforcement/\(rule.name)")
        }
      }
    }
  }
}
