package import JSONText
package import KubernetesClient
package import Primitives

/// One attempt to bring an object in sync.
///
/// A reconciler reaches the cluster and the servers only through the methods of its attempt, which pass an `Action` to
/// the caller of `run`. So simulations and rehearsals run the same code as the operator. The time and the watched
/// objects stay the same during an attempt.
package final class Attempt {
  private static let maxResponseBytes = 32 << 20

  package let now: Timestamp
  /// Of the object that is reconciled, if there is one.
  let namespace: String?
  /// What the last attempt for this object kept. It is lost when the operator restarts.
  package var memory: ObjectMemory
  package let random: RandomSource
  /// The watched objects that the reconciler used, present or not. A change of one starts the next attempt.
  package private(set) var uses: [ObjectKey] = []
  /// What starts the next attempt, apart from these objects.
  var triggers: Triggers = Triggers()
  /// The leases of the object whose end the server has reported.
  let endedLeases: StringSet
  /// Whether the operator polls the object's secrets, because their watch is down.
  let isWatchDown: Bool

  /// Somebody else changed or deleted the Secret, and the attempt restored it.
  package private(set) var hasRepairedDrift = false
  /// The attempt has scheduled a rollout restart.
  package internal(set) var hasAnnouncedRestart: Bool = false
  /// Identifies the inputs of a Secret whose data can differ although they are equal.
  package internal(set) var renderedInputs: String?
  /// The keys of the Secret that differ at each rendering.
  package internal(set) var varyingKeys: [String] = []
  /// The Secret had no record of its inputs, and differs only in times and counters. That is no reason for a restart.
  package internal(set) var hasInheritedRendering: Bool = false
  /// The objects that the attempt has written, as the API server returned them.
  package private(set) var written: [ObjectKey: KubernetesObject] = [:]

  var changes: SecretChangeNotes = SecretChangeNotes()
  /// Of credentials that this attempt has created, and that are surely in no Secret.
  var undelivered: [NewCredential] = []
  private let cache: (ObjectKey) -> KubernetesObject?
  private let search: (ResourceType, String) -> [KubernetesObject]
  private var objects: [ObjectKey: KubernetesObject?] = [:]
  private var searches: StringMap<[KubernetesObject]> = [:]
  private let jitterSeed: UInt64
  /// Set during `run` and `result`.
  private var performer: ((Action) -> ActionResult)?
  /// Why the attempt may perform no more actions.
  private var stopReason: String?

  /// - Parameters:
  ///   - cache: returns a watched object.
  ///   - search: returns all watched objects of a type in a namespace.
  package init(
    now: Timestamp, namespace: String? = nil, memory: ObjectMemory = ObjectMemory(), endedLeases: StringSet = [],
    isWatchDown: Bool = false, seed: UInt64 = 0, random: RandomSource = .system,
    cache: @escaping (ObjectKey) -> KubernetesObject?,
    search: @escaping (ResourceType, String) -> [KubernetesObject]
  ) {
    self.now = now
    self.namespace = namespace
    self.memory = memory
    self.endedLeases = endedLeases
    self.isWatchDown = isWatchDown
    jitterSeed = seed
    self.random = random
    self.cache = cache
    self.search = search
  }

  /// Runs the reconciler. `perform` performs one action.
  /// - Parameter stop: is asked before each action. Once it returns a reason, all actions fail, and so does the attempt.
  /// - Parameter maxActions: most reconcilers need about ten, but a search reads each secret that it finds. More than
  ///   this would be an endless loop.
  package func run(
    maxActions: Int = 10_000, _ reconcile: (Attempt) throws(Interruption) -> AttemptOutcome,
    perform: @escaping (Action) -> ActionResult, stop: @escaping () -> String? = { nil }
  ) -> AttemptOutcome {
    var actions = 0
    var responseBytes = 0
    performer = { [self] action in
      actions += 1
      stopReason = stopReason ?? (actions > maxActions ? "the reconciler does not come to an end" : stop())
      if stopReason != nil { return .done }
      let result = perform(action)
      if case .response(let response) = result { responseBytes += response.bytes }
      // Whoever creates a resource chooses its server, which could use up the memory.
      if responseBytes > Self.maxResponseBytes { stopReason = "the resource reads too much data" }
      return result
    }
    defer { performer = nil }
    let outcome: AttemptOutcome
    do throws(Interruption) { outcome = try reconcile(self) } catch {
      outcome = AttemptOutcome(.retry(error.description))
    }
    return stopReason.map { AttemptOutcome(.retry($0)) } ?? outcome
  }

  /// Runs a function that needs an attempt, outside of a reconciler.
  package func result<Value>(
    of body: (Attempt) throws(Interruption) -> Value, perform: @escaping (Action) -> ActionResult
  ) -> Result<Value, Interruption> {
    performer = perform
    defer { performer = nil }
    return Result { () throws(Interruption) in try body(self) }
  }

  package func reportRepairedDrift() { hasRepairedDrift = true }

  // MARK: Watched objects

  /// A watched object.
  package func object(_ type: ResourceType, _ name: ObjectName) -> KubernetesObject? {
    let key = ObjectKey(type, name)
    if !uses.contains(key) { uses.append(key) }
    if let known = objects[key] { return known }
    let object = cache(key)
    objects[key] = .some(object)
    return object
  }

  /// Changes whenever one of the watched objects changes that the reconciler has used so far.
  package var versionsOfUsedObjects: String { CompoundKey.of(uses.map { objects[$0]??.resourceVersion ?? "" }) }

  /// All watched objects of a type in a namespace. Changes of them don't start an attempt.
  package func objects(_ type: ResourceType, namespace: String) -> [KubernetesObject] {
    let key = CompoundKey.of([type.plural, namespace])
    if let found = searches[key] { return found }
    let found = search(type, namespace)
    searches[key] = found
    return found
  }

  // MARK: Actions

  package func get(_ type: ResourceType, _ name: ObjectName) throws(Interruption) -> KubernetesObject? {
    let found = try object(perform(.get(type, name)))
    if type == .secret, let found { try ClusterCredentials.refuseReading(found) }
    return found
  }

  /// A Secret that the settings of a login refer to. If it gives access to the cluster, only its CA has a value: the
  /// runtime reads the token when it has checked where the login goes.
  package func loginSecret(_ name: ObjectName) throws(Interruption) -> KubernetesObject? {
    try object(perform(.get(.secret, name))).map(ClusterCredentials.withoutCredentials)
  }

  package func create(_ type: ResourceType, _ object: KubernetesObject) throws(Interruption) -> KubernetesObject {
    try write(.create(type, object), type) ?? object
  }

  package func replace(
    _ type: ResourceType, _ object: KubernetesObject, subresource: String = ""
  ) throws(Interruption) -> KubernetesObject {
    try write(.replace(type, object, subresource: subresource), type) ?? object
  }

  @discardableResult
  package func patch(
    _ type: ResourceType, _ name: ObjectName, _ patch: KubernetesPatch, subresource: String = ""
  ) throws(Interruption) -> KubernetesObject? {
    try write(.patch(type, name, patch, subresource: subresource), type)
  }

  private func write(_ action: Action, _ type: ResourceType) throws(Interruption) -> KubernetesObject? {
    let result = try object(perform(action))
    if let result { written[ObjectKey(type, result.name)] = result }
    return result
  }

  package func delete(
    _ type: ResourceType, _ name: ObjectName, uid: String = "", resourceVersion: String = ""
  ) throws(Interruption) {
    _ = try object(perform(.delete(type, name, uid: uid, resourceVersion: resourceVersion)))
  }

  package func send(_ request: ServerRequest) throws(Interruption) -> ServerResponse {
    do throws(Interruption) { return try sendUnexplained(request) } catch { throw explained(error, of: request) }
  }

  /// For requests whose refusal may not matter. See `explained`.
  package func sendUnexplained(_ request: ServerRequest) throws(Interruption) -> ServerResponse {
    triggers.use(request.login)
    switch try perform(.request(request)) {
    case .response(let response):
      noteRead(request, response)
      return response
    case .serverError(let error):
      if case .absent = error { noteRead(request, nil) }
      throw .server(explained(error, of: request.login))
    default: throw .server(.configuration("unexpected result of a request"))
    }
  }

  /// Makes sure that the login is valid, and returns the id of its token. When the operator has to log in again, the
  /// next attempt begins: leases end with the token that made them.
  ///
  /// - Parameter isFollowed: false if nothing depends on the token. The operator then soon forgets it.
  package func logIn(_ login: LoginSettings, isFollowed: Bool = true) throws(Interruption) -> String {
    if isFollowed { triggers.follow(login) }
    switch try perform(.logIn(login)) {
    case .response(let response): return response.tokenID
    case .serverError(let error): throw .server(explained(error, of: login))
    default: throw .server(.configuration("unexpected result of a login"))
    }
  }

  /// Throws if nothing responds there.
  package func probe(_ connection: ServerConnection) throws(Interruption) {
    if case .serverError(let error) = try perform(.probe(connection)) { throw .server(error) }
  }

  /// Sends a PUT request with a login that the operator still has.
  /// - Parameter namespace: empty for that of the login.
  package func send(
    withCurrentLogin id: String, _ path: String, _ body: JSONObject, namespace: String = ""
  ) throws(Interruption) {
    if case .serverError(let error) = try perform(
      .requestWithCurrentLogin(id: id, path: path, body: body, namespace: namespace))
    {
      throw .server(error)
    }
  }

  /// Returns false if the login stays, because other objects use it.
  package func logOut(id: String) throws(Interruption) -> Bool {
    if case .done = try perform(.logOut(id: id)) { true } else { false }
  }

  /// Records an Event at the object. Failures to record are ignored.
  package func report(_ event: ObjectEvent) throws(Interruption) { _ = try perform(.report(event)) }

  package func report(_ event: ObjectEvent, at object: KubernetesObject) throws(Interruption) {
    _ = try perform(.reportAt(object, event))
  }

  /// Objects of a type that is not watched.
  /// - Parameter selector: of labels.
  package func list(
    _ type: ResourceType, namespace: String, selector: String
  ) throws(Interruption) -> [KubernetesObject] {
    switch try perform(.list(type, namespace: namespace, selector: selector)) {
    case .objects(let objects):
      if type == .secret { for secret in objects { try ClusterCredentials.refuseReading(secret) } }
      return objects
    case .kubernetesError(let error): throw .kubernetes(error)
    default: return []
    }
  }

  func consumers(of secret: ObjectName) throws(Interruption) -> [SecretConsumer] {
    let result = try perform(.listConsumers(secret: secret))
    _ = try object(result)
    return if case .consumers(let consumers) = result { consumers } else { [] }
  }

  func evict(_ consumer: SecretConsumer) throws(Interruption) {
    var pod = KubernetesObject(.pod, consumer.name)
    pod.metadata["uid"] = .string(consumer.uid)
    _ = try object(perform(.evict(pod: pod)))
  }

  private func object(_ result: ActionResult) throws(Interruption) -> KubernetesObject? {
    switch result {
    case .object(let object): return object
    case .kubernetesError(let error): throw .kubernetes(error)
    default: return nil
    }
  }

  private func perform(_ action: Action) throws(Interruption) -> ActionResult {
    if let result = performer?(action), stopReason == nil { return result }
    // Reconcilers draw no conclusion from an API server that does not respond.
    throw .kubernetes(KubernetesError(status: 0, stopReason ?? "the attempt is over"))
  }

  // MARK: Time

  /// `now` is the start of the attempt, and its requests can have taken long.
  package func currentTime() throws(Interruption) -> Timestamp {
    if case .time(let time) = try perform(.readClock) { time } else { now }
  }

  /// Between 85 and 95 per cent of an interval, so that a change is there in time, and objects don't ask all at once.
  package func within(_ interval: TimeSpan) -> TimeSpan {
    let percent = max(0, interval.nanoseconds / 100)
    return TimeSpan(nanoseconds: percent * 85 + Int64(jitterSeed % UInt64(percent * 10 + 1)))
  }
}
