internal import CommandFramework
internal import ConfigurationAsCode
internal import FieldCopies
internal import Primitives

/// The rights that a command needs to compare files with a server, and to make the changes.
struct ConfigurationRights {
  let declared: DeclaredConfiguration
  let comparison: Comparison
  let makesChanges: Bool

  func require(_ policy: inout RequiredPolicy) {
    for part in declared.tree {
      var own = RequiredPolicy()
      ConfigurationRights(declared: part, comparison: comparison.inside(part.namespace), makesChanges: makesChanges)
        .requireObjects(&own)
      policy.include(own, in: part.namespace)
    }
    if declaresBelow(OfferedTypes.describes) { policy.allow(.read, path: "sys/plugins/catalog") }
    declared.require(forCopiesIn: declared.secretsWithCopies, makesChanges: makesChanges, &policy)
    if makesChanges { return requireReferences(&policy) }
    for rotation in declared.tree.flatMap(\.rotations) {
      policy.allow(.read, path: declared.dataPath(rotation.secret, in: rotation.namespace, area: "subkeys"))
    }
  }

  private func declaresBelow(_ isWanted: (ObjectKind) -> Bool) -> Bool {
    declared.tree.dropFirst().contains { $0.objects.contains { isWanted($0.kind) } }
  }

  /// Those of one namespace, relative to it.
  private func requireObjects(_ policy: inout RequiredPolicy) {
    let kinds = comparison.kinds(for: declared)
    for kind in kinds { require(kind, &policy) }
    if declared.namespace.isEmpty, kinds.contains(where: OfferedTypes.describes) {
      policy.allow(.read, path: "sys/plugins/catalog")
    }
    if declared.namespace.isEmpty, makesChanges, declared.objects.contains(where: \.mayNeedReload) {
      policy.allow(.update, path: "sys/plugins/reload/*")
    }
    if declared.namespace.isEmpty, comparison.keepsPoliciesOfLogins, kinds.contains(where: { $0.name == "policy" }) {
      policy.allow(.list, .sudo, path: "sys/emergency-access")
      policy.allow(.read, .sudo, path: "sys/emergency-access/*")
    }
    if let store = declared.versionStore {
      let path = "\(store.mount)/data/\(store.path)"
      policy.allow(.read, path: path)
      if makesChanges { policy.allow(.create, .update, path: path) }
    }
    // As for other objects, the rules also cover those that files will declare later.
    for mount in StringSet(declared.secrets.map(\.mount)).sorted() {
      policy.allow(.read, path: "\(mount)/subkeys/*")
      if makesChanges { policy.allow(.create, .update, .patch, path: "\(mount)/data/*") }
    }
    // Groups below can have members from here.
    guard declaresBelow({ $0.name == "group" }) else { return }
    for kind in ["group", "entity"] {
      policy.allow(.read, path: "identity/\(kind)/id/*")
      if makesChanges { policy.allow(.read, path: "identity/\(kind)/name/*") }
    }
  }

  fileprivate func require(_ kind: ObjectKind, _ policy: inout RequiredPolicy) {
    if kind.name == "plugin" { return requirePlugins(&policy) }
    switch kind.owner {
    case .server: break
    case .secretsEngine: policy.allow(.read, path: "sys/mounts")
    case .authMethod: policy.allow(.read, path: "sys/auth")
    }
    let isTable = ["mount", "auth_method", "audit_device"].contains(kind.name)
    if isTable {
      let path = kind.listPath(mount: "")
      policy.allow(.read, path: path)
      if RouteAccess.needsSudo(method: "GET", path: path, isList: false) { policy.allow(.sudo, path: path) }
    }
    for mount in mounts(kind) {
      let path = kind.path(mount: mount, name: "*")
      if !isTable { policy.allow(.read, path: kind.path(mount: mount, name: "*", template: kind.readPath)) }
      if !isTable, kind.hasName { policy.allow(.list, path: kind.listPath(mount: mount) + "/*") }
      if kind.isReadWithSudo { policy.allow(.sudo, path: path) }
      guard makesChanges else { continue }
      policy.allow(.create, .update, path: path)
      if kind.hasName, comparison.deletesObjects { policy.allow(.delete, path: path) }
      if kind.owner == .server,
        RouteAccess.needsSudo(method: "POST", path: kind.path(mount: "", name: "a"), isList: false)
      {
        policy.allow(.sudo, path: path)
      }
    }
    switch kind.name {
    case "group": requireMembers(&policy)
    case "oidc_key": policy.allow(.list, path: "identity/oidc/client/")
    case "oidc_provider":
      policy.allow(.list, path: "identity/oidc/client/")
      policy.allow(.read, path: "identity/oidc/config")
    case "oidc_assignment": requireNames(&policy)
    case "pki_issuer" where makesChanges:
      for mount in mounts(kind) {
        policy.allow(.patch, path: "\(mount)/issuer/*")
        policy.allow(.update, path: "\(mount)/issuers/import/+")
      }
    default: break
    }
  }

  /// The mount tables show which programs run.
  private func requirePlugins(_ policy: inout RequiredPolicy) {
    for path in ["sys/plugins/catalog", "sys/mounts", "sys/auth"] { policy.allow(.read, path: path) }
    policy.allow(.read, .sudo, path: "sys/plugins/catalog/*")
    guard makesChanges else { return }
    // Even without `-prune`, a program that begins to report a version takes the place of an entry.
    policy.allow(.create, .update, .delete, path: "sys/plugins/catalog/*")
    policy.allow(.update, path: "sys/plugins/reload/*")
  }

  /// The mounts whose objects are read. All of them if objects can be deleted that the files do not declare.
  private func mounts(_ kind: ObjectKind) -> [String] {
    if !kind.hasMount { return [""] }
    if comparison.deletesObjects { return ["+"] }
    return StringSet(declared.objects.filter { $0.kind.name == kind.name }.map(\.mount)).sorted()
  }

  /// Groups refer to their members and to auth methods by ids.
  private func requireMembers(_ policy: inout RequiredPolicy) {
    requireNames(&policy)
    guard makesChanges else { return }
    policy.allow(.read, path: "sys/auth")
    policy.allow(.create, .update, path: "identity/group-alias")
    policy.allow(.delete, path: "identity/group-alias/id/*")
  }

  /// Assignments of the OpenID provider refer to groups and entities by ids, too.
  private func requireNames(_ policy: inout RequiredPolicy) {
    for kind in ["group", "entity"] {
      policy.allow(.list, path: "identity/\(kind)/id")
      if makesChanges { policy.allow(.read, path: "identity/\(kind)/name/*") }
    }
  }

  /// Secrets in KV engines that are sent to other objects.
  private func requireReferences(_ policy: inout RequiredPolicy) {
    let objects = declared.tree.flatMap(\.objects)
    for (namespace, reference) in objects.flatMap({ object in object.references.map { (object.namespace, $0.1) } }) {
      guard case .secret(let address, _) = reference else { continue }
      let path = declared.dataPath(address, in: namespace)
      policy.allow(.read, path: path)
      // This rule hides the one for the whole mount.
      if declared.tree.flatMap(\.secrets).contains(where: { $0.title == namespace + address }) {
        policy.allow(.create, .update, .patch, path: path)
      }
    }
    for rotation in declared.tree.flatMap(\.rotations) { declared.require(for: rotation, &policy) }
  }
}

extension ObjectKind {
  fileprivate var isReadWithSudo: Bool { ["snapshot_schedule", "access_role"].contains(name) }
}

extension DeclaredConfiguration {
  func require(for rotation: DeclaredRotation, _ policy: inout RequiredPolicy) {
    policy.allow(.create, .read, .update, path: dataPath(rotation.secret, in: rotation.namespace))
    policy.allow(.read, .update, path: dataPath(rotation.secret, in: rotation.namespace, area: "rotation-journal"))
    for input in rotation.inputs { policy.allow(.read, path: dataPath(input.path, in: rotation.namespace)) }
    require(forCopiesIn: secrets(copying: rotation), makesChanges: true, &policy)
  }

  /// For an object that gets a rotated value. `config apply` has wider rules, which these would hide.
  func require(forUpdating object: ConfigurationObject, _ policy: inout RequiredPolicy) {
    let kind = object.kind
    var own = RequiredPolicy()
    if kind.isPlain {
      own.allow(.read, path: kind.path(mount: object.mount, name: object.name, template: kind.readPath))
      own.allow(.update, path: object.path)
      if RouteAccess.needsSudo(method: "POST", path: object.path, isList: false) || kind.isReadWithSudo {
        own.allow(.sudo, path: object.path)
      }
    } else if let part = tree.first(where: { $0.namespace == object.namespace }) {
      ConfigurationRights(declared: part, comparison: Comparison(), makesChanges: true).require(kind, &own)
    }
    policy.include(own, in: object.namespace)
    guard kind.updateClearsSecrets else { return }
    for case (let field, .secret(let path, _)) in object.references where kind.field(field)?.isSecret == true {
      policy.allow(.read, path: dataPath(path, in: object.namespace))
    }
  }

  fileprivate func require(forCopiesIn secrets: [ApplicationSecret], makesChanges: Bool, _ policy: inout RequiredPolicy)
  {
    for secret in secrets {
      for address in [secret.address] + secret.copies.map(\.source.secret) {
        let path = dataPath(address, in: secret.namespace, area: makesChanges ? "data" : "subkeys")
        policy.allow(.read, path: path)
        guard makesChanges else { continue }
        policy.allow(.patch, path: dataPath(address, in: secret.namespace, area: "metadata"))
        // This rule hides the one for the whole mount.
        if tree.flatMap(\.secrets).contains(where: { $0.title == secret.namespace + address }) {
          policy.allow(.create, .update, .patch, path: path)
        }
      }
    }
  }

  /// The first part of a path counts as the mount, unless the files declare a longer one.
  fileprivate func dataPath(_ relative: String, in namespace: String, area: String = "data") -> String {
    let mounts = tree.flatMap(\.objects).filter { $0.kind.name == "mount" }.map { $0.namespace + $0.name }
    let path: String = namespace + relative
    let first = namespace + String(Substring(relative.utf8.prefix { $0 != UInt8(ascii: "/") }))
    let mount = mounts.filter { path.hasPrefix($0 + "/") }.max { $0.utf8.count < $1.utf8.count } ?? first
    return "\(mount)/\(area)\(String(decoding: path.utf8.dropFirst(mount.utf8.count), as: UTF8.self))"
  }
}
