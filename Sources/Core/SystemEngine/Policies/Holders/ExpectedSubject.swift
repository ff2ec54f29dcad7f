internal import AccessPolicy
internal import EngineAPI
internal import IdentityTemplates
internal import Kernel
internal import Primitives

/// The values for templates of somebody who has no entity yet, and logs in with a role or user, or into a group.
struct ExpectedSubject {
  /// Stands for a value that only the login will tell. The paths in questions have no control characters.
  static let unknown: String = "\0"
  private static let maxServiceAccounts: Int = 256

  let subject: TemplateSubject
  private let accessor: String

  /// One for each ServiceAccount that a Kubernetes role names, and else one.
  static func all(of holder: PolicyHolder, in mount: Mount) -> [ExpectedSubject] {
    let bounds = ServiceAccountBounds(holder)
    let names = bounds.names.map { $0.contains("*") ? unknown : $0 }
    let namespaces =
      bounds.namespaces.map { $0.contains("*") ? unknown : $0 } + (bounds.hasSelector ? [unknown] : [])
    guard (1...maxServiceAccounts).contains(names.count * namespaces.count) else {
      let isAlias = holder.kind == .user && mount.type.name == "userpass"
      return [ExpectedSubject(mount, alias: isAlias ? holder.name : unknown, metadata: [:])]
    }
    return namespaces.flatMap { namespace in
      names.map { name in
        let isKnown = bounds.hasNamedAliases && name != unknown && namespace != unknown
        return ExpectedSubject(
          mount, alias: isKnown ? namespace + "/" + name : unknown,
          metadata: ["service_account_name": name, "service_account_namespace": namespace])
      }
    }
  }

  private init(_ mount: Mount, alias: String, metadata: StringMap<String>) {
    accessor = mount.entry.accessor
    subject = TemplateSubject(
      entityID: Self.unknown, entityName: Self.unknown,
      aliases: [TemplateSubject.Alias(mountAccessor: accessor, id: Self.unknown, name: alias, metadata: metadata)])
  }

  /// Whether the values that the login brings decide if the rule matches the path.
  func leavesOpen(_ rule: RuleOutline, for path: String) -> Bool {
    dependsOnLogin(rule) && rule.canMatch(path, value: value)
  }

  func dependsOnLogin(_ rule: RuleOutline) -> Bool {
    let open = rule.selectors.filter { value(of: $0) == nil }
    // A new entity has a random name, no metadata and no other alias.
    return !open.isEmpty
      && open.allSatisfy { $0.hasPrefix("identity.entity.aliases.\(accessor).") || $0.hasPrefix("identity.groups.") }
  }

  private func value(of selector: String) -> String? {
    subject.value(of: selector).flatMap { $0 == Self.unknown ? nil : $0 }
  }
}
