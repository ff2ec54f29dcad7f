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
    var own = options.inside(declared.namespace)
    own.adopting = own.adopting.union(declared.applications.filter { own.adopting.contains($0.label) }.map(\.name))
    self.options = own
    if exists { try read(ServerReader(client, namespace: declared.namespace)) }
    try compare(warn)
    if options.keepsPoliciesOfLogins { try keepPoliciesOfLogins(warn) }
  }

  /// - Parameter ended: the policies of the applications that the files no longer declare.
  func secretChanges(ended: [ConfigurationObject]) -> [SecretAddition] {
    options.secretChanges(declared, state, ended: ended)
  }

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
    state.secrets = try ApplicationSecretStore(client).read(declared.secrets)
  }

  private mutating func compare(_ warn: (String) -> Void) throws(APIError) {
    changes = options.changes(declared.objects, state)
    if changes.contains(where: { $0.action != .delete && OfferedTypes.describes($0.object.kind) }) {
      do throws(APIError) { state.catalog = try OfferedTypes.read(client.inRootNamespace) } catch {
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
    let token: JSONObject?
    do throws(APIError) { token = try LoginNeeds.token(of: client) } catch {
      guard error.status == 403, error.isFromServer else { throw error }
      token = nil
    }
    let needs = try LoginNeeds(in: declared.namespace, client, token: token, readsEmergencyAccesses: true)
    changes = changes.filter { change in
      guard EmergencyPolicies.isDeletion(change), !options.isDestroyable(change.object),
        let objection = needs.objection(to: change)
      else { return true }
      warn(objection)
      return false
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
