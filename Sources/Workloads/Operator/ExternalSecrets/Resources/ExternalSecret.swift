internal import JSONText
package import KubernetesClient
package import Primitives
internal import Reconciliation
internal import ResourceDefinitions

/// What an ExternalSecret asks for.
package struct ExternalSecret: Sendable, Equatable {
  package enum RefreshPolicy: String, Sendable, CaseIterable {
    case createdOnce = "CreatedOnce"
    case periodic = "Periodic"
    case onChange = "OnChange"
  }

  package let name: ObjectName
  package let uid: String
  /// The version that the cluster serves, which an owner reference must name.
  let apiVersion: String
  /// The hash in its status, which tells the algorithm of the operator that has synced it. Nil before the first sync.
  let syncedHash: String?
  package let store: StoreReference?
  package let refreshPolicy: RefreshPolicy
  /// Zero reads the store only once.
  package let refreshInterval: TimeSpan
  package let syncWindows: SyncWindows?
  package let target: Target
  package let data: [DataEntry]
  package private(set) var dataFrom: [DataSource]
  let restartTargets: [RestartTarget]
  /// Whether it names workloads, or asks for restarts of the outdated ones.
  let restartsWorkloads: Bool

  package struct Target: Sendable, Equatable {
    package enum CreationPolicy: String, Sendable, CaseIterable {
      case owner = "Owner"
      case orphan = "Orphan"
      case merge = "Merge"
      case createOrMerge = "CreateOrMerge"
      case none = "None"
    }
    package enum DeletionPolicy: String, Sendable, CaseIterable {
      case retain = "Retain"
      case delete = "Delete"
      case merge = "Merge"
    }

    /// The name of the Secret.
    package let name: String
    package let creationPolicy: CreationPolicy
    package let deletionPolicy: DeletionPolicy
    package let isImmutable: Bool
    package let template: SecretTemplate?
  }

  package init(_ object: KubernetesObject) throws(SyncFailure) {
    let spec = object.spec
    name = object.name
    uid = object.uid
    syncedHash = ChangeToken.hash(in: object)
    apiVersion = object.apiVersion.isEmpty ? ResourceType.externalSecret.apiVersion : object.apiVersion
    store = try StoreReference(spec.object("secretStoreRef"))
    refreshPolicy = try spec.choice("refreshPolicy", default: .periodic)
    refreshInterval = try spec.duration("refreshInterval") ?? .hours(1)
    syncWindows = try spec.object("syncWindows").map { (fields) throws(SyncFailure) in try SyncWindows(fields) }
    target = try Target(spec.object("target") ?? [:], owner: object.name.name)
    var data: [DataEntry] = []
    for entry in spec.objects("data") { data.append(try DataEntry(entry)) }
    var dataFrom: [DataSource] = []
    for source in spec.objects("dataFrom") { dataFrom.append(try DataSource(source)) }
    self.data = data
    self.dataFrom = dataFrom
    restartTargets = try ExternalSecretRestart.targets(of: object)
    restartsWorkloads = !restartTargets.isEmpty || RolloutRestart.findsTargets(of: object)
    try check()
  }

  /// Finds out which kinds its ClusterGenerators have.
  func resolved<E>(_ resolve: (GeneratorReference) throws(E) -> GeneratorReference) throws(E) -> ExternalSecret {
    var resource: ExternalSecret = self
    for index in dataFrom.indices {
      guard case .generator(let reference) = dataFrom[index].source else { continue }
      resource.dataFrom[index].source = .generator(try resolve(reference))
    }
    return resource
  }

  /// Whether each read makes new credentials.
  package var generatesSecrets: Bool {
    dataFrom.contains { if case .generator = $0.source { true } else { false } }
  }

  var generators: [GeneratorReference] {
    dataFrom.compactMap { if case .generator(let reference) = $0.source { reference } else { nil } }
  }

  /// Whether a change in a store is to reach the Secret at once.
  var followsStores: Bool { refreshPolicy == .periodic && refreshInterval > .zero && syncWindows == nil }

  /// Whether a refresh is allowed at any time, and gives the same Secret until a store changes.
  package var isRepeatable: Bool { followsStores && !generatesSecrets && target.template == nil }

  /// Whether new secrets of a store can belong to it.
  package var searchesStores: Bool {
    dataFrom.contains { if case .find = $0.source { true } else { false } }
  }

  /// The stores that it reads. Entries without one use that of the whole resource.
  package var stores: [StoreReference] {
    var stores: [StoreReference] = []
    let entries =
      data.map(\.store) + dataFrom.filter { if case .generator = $0.source { false } else { true } }.map(\.store)
    for store in entries.compactMap({ $0 ?? store }) where !stores.contains(store) { stores.append(store) }
    return stores
  }

  /// What the admission webhook of the External Secrets Operator refuses. Here it appears in the condition.
  private func check() throws(SyncFailure) {
    if data.isEmpty && dataFrom.isEmpty { throw SyncFailure("the ExternalSecret needs data or dataFrom") }
    if target.deletionPolicy == .merge && target.creationPolicy == .none {
      throw SyncFailure("deletionPolicy Merge needs a Secret, but creationPolicy is None")
    }
    if target.deletionPolicy == .retain {
      var keys = StringSet()
      for entry in data where !keys.insert(entry.secretKey).inserted {
        throw SyncFailure("data has the secretKey \"\(entry.secretKey)\" twice")
      }
    }
    if let refusal = target.template?.type.flatMap(ClusterCredentials.refusal) { throw SyncFailure(.writing, refusal) }
  }
}

extension ExternalSecret.Target {
  fileprivate init(_ fields: JSONObject, owner: String) throws(SyncFailure) {
    if fields.object("manifest") != nil {
      throw SyncFailure(.writing, "target.manifest is not supported: the target must be a Secret")
    }
    name = fields.text("name") ?? owner
    creationPolicy = try fields.choice("creationPolicy", default: .owner)
    deletionPolicy = try fields.choice("deletionPolicy", default: .retain)
    isImmutable = fields.flag("immutable")
    template = try fields.object("template").map { (fields) throws(SyncFailure) in try SecretTemplate(fields) }
  }
}
