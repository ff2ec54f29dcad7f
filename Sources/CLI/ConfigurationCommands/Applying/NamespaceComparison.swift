internal import Client
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

/// The differences between files and the server in one namespace.
struct NamespaceComparison {
  let declared: DeclaredConfiguration
  /// For this namespace.
  let client: APIClient
  /// False if the namespace has to be created first.
  let exists: Bool
  private let options: Comparison
  private(set) var state: ServerState = ServerState(objects: [])
  private(set) var changes: [Change] = []
  /// The paths of the declared children that are locked.
  private(set) var lockedChildren: [String] = []

  /// - Parameter client: of the command, like `options`.
  init(
    _ declared: DeclaredConfiguration, _ client: APIClient, _ options: Comparison, exists: Bool, warn: (String) -> Void
  ) throws(APIError) {
    self.declared = declared
    self.exists = exists
    self.client = client.entering(declared.namespace)
    self.options = options.inside(declared.namespace)
    if exists { try read(ServerReader(client, namespace: declared.namespace)) }
    try compare(warn)
    if options.keepsPoliciesOfLogins { try keepPoliciesOfLogins(warn) }
  }

  var secretChanges: [SecretChange] { options.secretChanges(declared, state) }

  private mutating func read(_ reader: ServerReader) throws(APIError) {
    let kinds = options.kinds(for: declared)
    // The token needs no rights for mounts that do not matter.
    let owners = options.deletesObjects ? nil : StringSet(declared.objects.compactMap(\.ownerPath))
    state = try reader.read(kinds, of: owners)
    if !declared.children.isEmpty {
      let locked = StringSet(try reader.lockedNamespaces().map { declared.namespace + $0 + "/" })
      lockedChildren = declared.children.map(\.namespace).filter { locked.contains($0) }
    }
    // The files can create the engine that holds the versions.
    if let store = declared.versionStore,
      !kinds.contains(where: { $0.name == "mount" }) || state.mountTypes["sys/mounts/\(store.mount)"] != nil
    {
      state.secretVersions = try reader.secretVersions(store)
    }
    state.secrets = try SecretStore(client).read(declared.secrets)
  }

  private mutating func compare(_ warn: (String) -> Void) throws(APIError) {
    changes = options.changes(declared.objects, state)
    if changes.contains(where: { $0.action != .delete && PluginCatalog.describes($0.object.kind) }) {
      do throws(APIError) { state.catalog = try PluginCatalog.read(client.inRootNamespace) } catch {
        guard error.status == 403 else { throw error }
        warn("Types are not checked, because the token is not allowed to read sys/plugins/catalog.")
      }
      changes = options.changes(declared.objects, state)
    }
  }

  /// Keeps the policies without which nobody might be able to undo the change, unless `-allow-destroy` names them.
  private mutating func keepPoliciesOfLogins(_ warn: (String) -> Void) throws(APIError) {
    guard changes.contains(where: { EmergencyPolicies.isDeletion($0) && !options.isDestroyable($0.object) }) else {
      return
    }
    let emergency = try emergencyPolicies()
    let own = try ownPolicies()
    changes = changes.filter { change in
      guard EmergencyPolicies.isDeletion(change), !options.isDestroyable(change.object) else { return true }
      let accesses = emergency?.accesses(endedBy: change) ?? []
      guard !accesses.isEmpty || own.contains(change.object.name.lowercased()) else { return true }
      let user = accesses.isEmpty ? "this command's token" : "the emergency access \(accesses.joined(separator: ", "))"
      warn(
        "Kept \(change.object.title), because \(user) needs it. "
          + "Declare it, or delete it with -allow-destroy=\(declared.namespace)\(change.object.shortPath)")
      return false
    }
  }

  /// Nil for a tenant, which has no emergency accesses.
  private func emergencyPolicies() throws(APIError) -> EmergencyPolicies? {
    guard declared.namespace.isEmpty else { return nil }
    do throws(APIError) { return try EmergencyPolicies.read(client) } catch {
      guard error.code == .onlyInRootNamespace else { throw error }
      return nil
    }
  }

  /// Empty for a token that may not look itself up.
  private func ownPolicies() throws(APIError) -> StringSet {
    let token: JSONObject?
    do throws(APIError) { token = try client.stored("auth/token/lookup-self")?.data } catch {
      guard error.status == 403, error.isFromServer else { throw error }
      return []
    }
    var names = try policiesOfGroups(token?["external_namespace_policies"]?.objectValue ?? [:])
    if declared.namespace.isEmpty {
      names += ["policies", "identity_policies"].flatMap { token?[$0]?.arrayValue ?? [] }
    }
    return StringSet(names.compactMap { $0.stringValue?.lowercased() })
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

  /// The objects that were read, that the files do not declare, and that no change deletes.
  var undeclared: [ConfigurationObject] {
    var pruning = options
    pruning.deletesUndeclared = true
    let deleted = StringSet(changes.filter { $0.action == .delete }.map(\.object.path))
    return pruning.changes(declared.objects, state).filter { $0.action == .delete }.map(\.object).filter {
      !deleted.contains($0.path)
    }
  }
}
