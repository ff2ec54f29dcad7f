internal import AccessPolicy
internal import EngineAPI
internal import FieldCopies
internal import JSONText
internal import Kernel
internal import Leases
internal import Primitives
internal import Tokens

/// All that shows a secret or role to be needed although nobody has used it: declarations, copies, rotations,
/// Kubernetes resources, live tokens, leases and emergency accesses.
///
/// Those of the namespaces above count, too. Only a yes or a no leaves this type, so the caller needs no right on them.
struct ObjectReferences {
  /// How the policy of an `app` block begins. Files without an owner leave no other mark on the server.
  private static let applicationHeading: String = "# What the application \""

  private let call: Call
  private let namespace: Namespace
  private let kubernetes: KubernetesReferences?
  /// What declared policies, emergency accesses and the policies of live tokens name.
  private var rules: NamedPaths = NamedPaths()
  /// In lower case, because owners record them so.
  private var paths: StringSet = []
  private var applicationPolicies: StringSet = []
  /// What could not be checked for any object.
  private(set) var gaps: [String] = []

  init(_ call: Call) throws {
    self.call = call
    namespace = try call.namespace
    kubernetes = try call.session.node.composition.diagnostics?.kubernetesReferences()
    for home in namespace.lineage {
      try addDeclarations(of: home)
      try addTokens(of: home)
      if home.id.isRoot { try addEmergencyAccesses(of: home) }
    }
    if let kubernetes {
      gaps += kubernetes.gaps
    } else if namespace.lineage.contains(where: { $0.mounts.all(.auth).contains { $0.entry.type == "kubernetes" } }) {
      gaps.append("Kubernetes resources were not checked, because the server has no access to a cluster.")
    }
    gaps = gaps.withoutDuplicates()
  }

  /// - Parameter definition: the fields of a role, or the metadata of a secret.
  func include(_ object: CountedObject, _ definition: JSONObject) throws -> Bool {
    let uses = object.useFolders.map { $0 + object.name }
    if ([object.path] + uses).contains(where: { paths.contains($0.lowercased()) }) { return true }
    if object.useFolders.contains(where: { rules.contains(object.name, in: $0) }) { return true }
    if object.isVersioned, try isCopiedOrRotated(object, metadata: definition) { return true }
    if object.roleFolder != nil, try isNeeded(role: object, definition, uses: uses) { return true }
    guard let kubernetes, !object.isLoginRole else { return false }
    // Agents can leave out `data/`.
    return kubernetes.requestsAny((uses + [object.path]).map { namespace.path.description + $0 })
  }

  /// What could not be checked for this object alone.
  func gap(about object: CountedObject) -> String? {
    let mount = namespace.path.description + object.mountPath
    guard object.isLoginRole,
      kubernetes?.roles.contains(where: { $0.name.isEmpty && ($0.mount.isEmpty || $0.mount == mount) }) == true
    else { return nil }
    return "The login roles of some Kubernetes resources or workloads are not known."
  }

  private func isCopiedOrRotated(_ secret: CountedObject, metadata: JSONObject) throws -> Bool {
    if metadata["custom_metadata"]?.objectValue?.names.contains(where: { FieldCopy.isMark($0) }) == true { return true }
    let status = try namespace.ask(.read, secret.mountPath + "rotation-status/" + secret.name, now: call.now)
    return ["rotation_interval", "declared_interval", "declaration", "stage", "last_attempt"].contains {
      status?[$0]?.stringValue?.isEmpty == false
    }
  }

  private func isNeeded(role: CountedObject, _ definition: JSONObject, uses: [String]) throws -> Bool {
    if role.isLoginRole {
      let mount = namespace.path.description + role.mountPath
      return definition.texts("token_policies").contains { applicationPolicies.contains($0) }
        || kubernetes?.roles.contains { $0.mount == mount && $0.name == role.name.lowercased() } == true
    }
    guard role.mount.entry.mountClass == .secret else { return false }
    if try uses.contains(where: { try !call.leases.names(below: $0, limit: 1).isEmpty }) { return true }
    // The requests of such an ACME directory do not name the role.
    guard role.mount.entry.type == "pki" else { return false }
    let settings = try namespace.ask(.read, role.mountPath + "config/acme", now: call.now)
    return settings?["default_directory_policy"]?.stringValue == "role:" + role.name
  }

  // MARK: Collecting

  private mutating func addRules(ofPolicies names: [String], in home: Namespace) throws {
    let levels = try home.levels(names.filter { $0 != Policy.rootName }, subject: nil, below: [])
    rules.add(CompiledACL(levels, target: namespace.path.description))
  }

  private mutating func addDeclarations(of home: Namespace) throws {
    let above = home.path.description.lowercased()
    let own = namespace.path.description.lowercased()
    var declared: StringSet = []
    // An owner also declares objects of the namespaces below its own.
    for owning in home.lineage {
      for name in try owning.configurationOwners.names() {
        let prefix = owning.path.description
        declared.formUnion(try owning.configurationOwners[name].get()?.paths.map { (prefix + $0).lowercased() } ?? [])
      }
    }
    paths.formUnion(declared.compactMap { $0.after(prefix: own).map { String($0) } })
    for name in try home.policies.names() {
      let isOfApplication = try home.policies.policy(name)?.text.hasPrefix(Self.applicationHeading) == true
      if isOfApplication, home === namespace { applicationPolicies.insert(name) }
      if isOfApplication || declared.contains(above + "sys/policies/acl/" + name) {
        try addRules(ofPolicies: [name], in: home)
      }
    }
  }

  private mutating func addEmergencyAccesses(of root: Namespace) throws {
    let accesses = try call.active.state.emergencyAccess
    for name in accesses.names {
      guard let fields = accesses.properties(name, now: call.now),
        ["ready", "blocked"].contains(fields["state"]?.stringValue ?? "")
      else { continue }
      try addRules(ofPolicies: fields.texts("policies"), in: root)
    }
  }

  private mutating func addTokens(of home: Namespace) throws {
    let (session, state) = try call.active
    let there = try call.moved(to: home)
    let tokens = try there.tokens
    var examined: Set<[ByteKey]> = []
    let unread = try LiveTokens(there).forEach { holder in
      guard let token = holder.token else { return }
      if home === namespace { try addRoles(of: token, tokens) }
      // Otherwise, who may read a folder would never see anything in it.
      let isCaller = token.accessor == session.token?.accessor
      let names = holder.policies + holder.identityPolicies
      let dependsOnEntity = try home !== namespace || names.contains { try home.policies.policy($0)?.templated == true }
      let rights = names + [dependsOnEntity ? token.entityID : "", holder.approvalID]
      guard isCaller || examined.insert(rights.map { ByteKey($0) }).inserted else { return }
      let levels = try state.levels(of: token, from: home, downTo: namespace)
      rules.add(CompiledACL(levels, target: namespace.path.description), withWildcards: !isCaller)
    }
    gaps += unread
  }

  private mutating func addRoles(of token: TokenEntry, _ tokens: NamespaceTokens) throws {
    if !token.role.isEmpty { paths.insert("auth/token/roles/" + token.role.lowercased()) }
    guard let login = try tokens.originalLogin(of: token), login.namespaceID == namespace.id,
      let mount = namespace.mounts.resolve(login.path)?.mount, let folder = AuthMethodLayout(mount)?.roleFolder
    else { return }
    paths.insert((mount.entry.requestPath + folder + login.role).lowercased())
  }
}
