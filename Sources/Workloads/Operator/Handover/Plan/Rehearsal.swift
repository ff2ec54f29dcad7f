internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// One attempt of a reconciler that reads the real cluster and servers, but changes nothing. Its writes are only
/// recorded, and it ends at the first request that could create a credential or change a server.
final class Rehearsal {
  /// What the rehearsal sees instead of the objects as they are.
  struct World {
    let cache: ObjectCache
    /// Returns an object as the handover will leave it.
    let assume: (ResourceType, KubernetesObject) -> KubernetesObject
    let perform: (Action, KubernetesObject, ResourceType) -> ActionResult
    let now: Timestamp
  }

  /// The request that was not sent.
  enum Withheld {
    case credential(ServerRequest.Purpose)
    /// A write or deletion in a KV engine.
    case write(path: String)
  }

  struct SecretWrite {
    let before: StringMap<String>
    /// Nil if the Secret is deleted.
    var after: StringMap<String>?
  }

  private(set) var secrets: [ObjectName: SecretWrite] = [:]
  /// The children of a cluster-wide resource that are written or deleted.
  private(set) var children: [ObjectKey] = []
  private(set) var withheld: Withheld?
  /// Whether a server has let the login read a secret, or has said that there is none.
  private(set) var hasReadData: Bool = false
  private(set) var restarts: Bool = false
  /// The keys of the Secret that differ at each rendering.
  private(set) var varyingKeys: [String] = []
  /// The objects that the resource needs.
  private(set) var used: [KubernetesObject] = []
  private(set) var failure: String?

  private let object: KubernetesObject
  private let type: ResourceType
  private let world: World
  private var written: [ObjectKey: KubernetesObject] = [:]

  init(_ reconciler: any Reconciler, _ object: KubernetesObject, _ world: World) {
    self.object = object
    self.world = world
    type = reconciler.type
    let key = ObjectKey(type, object.name)
    written[key] = object
    let attempt = Self.attempt(for: object, world)
    let outcome = attempt.run { attempt throws(Interruption) in
      try reconciler.reconcile(object, attempt)
    } perform: {
      self.perform($0)
    } stop: {
      self.withheld == nil ? nil : "withheld"
    }
    restarts = attempt.hasAnnouncedRestart
    varyingKeys = attempt.varyingKeys
    used += attempt.uses.compactMap { world.cache[$0] }
    if withheld == nil { failure = outcome.failure(of: written[key] ?? object) }
  }

  /// Runs a function of the operator that only reads the cluster.
  static func read<Result>(
    for object: KubernetesObject, _ type: ResourceType, _ world: World,
    _ body: (Attempt) throws(Interruption) -> Result
  ) -> Swift.Result<Result, Interruption> {
    attempt(for: object, world).result(of: body) { action in
      guard case .get(let other, _) = action else { return world.perform(action, object, type) }
      return assuming(world.perform(action, object, type), other, world)
    }
  }

  private static func attempt(for object: KubernetesObject, _ world: World) -> Attempt {
    Attempt(
      now: world.now, namespace: object.name.namespace,
      cache: { key in world.cache[key].map { world.assume(key.type, $0) } },
      search: { type, namespace in world.cache.objects(type, namespace: namespace).map { world.assume(type, $0) } })
  }

  private static func assuming(_ result: ActionResult, _ type: ResourceType, _ world: World) -> ActionResult {
    guard case .object(let found?) = result else { return result }
    return .object(world.assume(type, found))
  }

  // MARK: The cluster

  private func perform(_ action: Action) -> ActionResult {
    switch action {
    case .get(let type, let name): return get(type, name)
    case .create(let type, let new):
      let present = get(type, new.name)
      guard case .object(nil) = present else {
        guard case .object = present else { return present }
        return .kubernetesError(KubernetesError(status: 409, reason: "AlreadyExists", "\(new.name) already exists"))
      }
      return write(type, new.name, new)
    case .replace(let type, let new, _): return write(type, new.name, new)
    case .patch(let type, let name, .merge(let change), _):
      let key = ObjectKey(type, name)
      written[key] = (written[key] ?? world.cache[key])?.merging(change)
      return .object(written[key])
    case .delete(let type, let name, _, _): return write(type, name, nil)
    case .request(let request): return send(request)
    case .list, .listConsumers, .logIn, .probe, .readClock: return world.perform(action, object, type)
    case .patch, .evict, .requestWithCurrentLogin, .logOut, .report, .reportAt: return .done
    }
  }

  private func get(_ type: ResourceType, _ name: ObjectName) -> ActionResult {
    if type == .secret, let write = secrets[name], write.after == nil { return .object(nil) }
    if let known = written[ObjectKey(type, name)] {
      guard type == self.type else { return .object(known) }
      // Only the cluster knows who has written which field.
      guard case .object(let live?) = world.perform(.get(type, name), object, type) else { return .object(known) }
      return .object(known.merging(["metadata": ["managedFields": live.metadata["managedFields"] ?? .null]]))
    }
    let result = Self.assuming(world.perform(.get(type, name), object, self.type), type, world)
    if case .object(let found?) = result {
      used.append(KubernetesObject(["kind": found["kind"] ?? "", "metadata": .object(found.metadata)]))
    }
    return result
  }

  private func write(_ type: ResourceType, _ name: ObjectName, _ new: KubernetesObject?) -> ActionResult {
    if type == .secret {
      if secrets[name] == nil {
        let live = get(type, name)
        guard case .object(let present) = live else { return live }
        secrets[name] = SecretWrite(before: present.map(Self.data) ?? [:])
      }
      secrets[name]?.after = new.map(Self.data)
    } else {
      children.append(ObjectKey(type, name))
    }
    written[ObjectKey(type, name)] = new
    return new == nil ? .done : .object(new)
  }

  private static func data(of secret: KubernetesObject) -> StringMap<String> {
    let members = secret["data"]?.objectValue?.members ?? []
    return StringMap(members.map { ($0.name, $0.value.stringValue ?? "") }, uniquingKeysWith: { $1 })
  }

  // MARK: Servers

  /// Even a GET can create a lease, so only reads that are known to be repeatable are sent.
  private func send(_ request: ServerRequest) -> ActionResult {
    // A plan must not report a Secret as held.
    if request.path.hasPrefix("sys/held-secrets/") { return .response(ServerResponse(status: 204, json: [:])) }
    if request.isCheck || request.isOptional || request.path == "auth/token/lookup-self" {
      return world.perform(.request(request), object, type)
    }
    var read = request
    read.method = "GET"
    let question = Self.read(for: object, type, world) { attempt throws(Interruption) in try attempt.isRepeatable(read)
    }
    guard case .success(let isStored) = question else {
      return .serverError(expectedError(of: request) ?? .configuration("the engine of \(request.path) is not known"))
    }
    if ["LIST", "SCAN"].contains(request.method) || (isStored && request.method == "GET") {
      let result = world.perform(.request(request), object, type)
      if case .response = result { hasReadData = true }
      if case .serverError(.absent) = result { hasReadData = true }
      return result
    }
    if let error = expectedError(of: request) { return .serverError(error) }
    withheld = isStored ? .write(path: request.path) : .credential(request.purpose)
    return .serverError(.configuration("withheld"))
  }

  /// Why the request would fail. Nil if the login has the right to it, or if the server does not tell.
  private func expectedError(of request: ServerRequest) -> ServerError? {
    if case .serverError(let error) = world.perform(.logIn(request.login), object, type) { return error }
    var question = ServerRequest(
      request.login, "PUT", "sys/capabilities-self", body: ["paths": [.string(request.path)]])
    question.namespace = request.namespace
    question.isOptional = true
    guard case .response(let response) = world.perform(.request(question), object, type),
      let granted = response.data?["capabilities"]?.arrayValue
    else { return nil }
    let enough: [JSONValue] =
      switch request.method {
      case "GET": ["read"]
      case "DELETE": ["delete"]
      default: ["create", "update"]
      }
    if granted.contains(where: { $0 == "root" || enough.contains($0) }) { return nil }
    return .refused(status: 403, "\(request.method) \(request.path): permission denied")
  }
}
