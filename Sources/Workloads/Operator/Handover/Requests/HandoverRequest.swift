internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions

/// What `coffer kubernetes take-over` asks the operator. It travels in a Secret of the operator's namespace, to which
/// the operator adds its response, so the command needs no route to the operator or to a server.
struct HandoverRequest: Sendable {
  static let label: String = "coffer.dev/handover"
  /// The operator sets this key of the Secret at once, and gives it a value when the report is there.
  static let responseKey: String = "response"

  enum Step: String {
    case plan
    /// The operator makes an attempt for each resource, and reports the results until the Secret is deleted.
    case verify
  }

  var step: Step = .plan
  let family: ResourceFamily
  /// Only the stores and generators of this namespace move. Nil for the whole cluster.
  var namespace: String?
  /// Whether stores and generators move that a tool such as Argo CD manages.
  var movesManaged: Bool = false
  /// Where the original operator runs.
  var originalNamespaces: [String] = []
  var releases: [HelmRelease] = []
  /// After this time, the operator deletes the request, in case the command was killed.
  var timeout: TimeSpan = .minutes(2)

  init(_ family: ResourceFamily, originals deployments: [KubernetesObject]) {
    self.family = family
    originalNamespaces = StringSet(deployments.map(\.name.namespace)).sorted()
    releases = deployments.compactMap(HelmRelease.init(of:))
  }

  init?(_ secret: KubernetesObject) {
    guard let bytes = secret["data"]?["request"]?.stringValue.flatMap({ try? Base64.decode($0) }),
      let json = try? JSONParser.parse(bytes), let step = json["step"]?.stringValue.flatMap(Step.init),
      let family = json["family"]?.stringValue.flatMap(ResourceFamily.init)
    else { return nil }
    self.step = step
    self.family = family
    namespace = json["namespace"]?.stringValue
    movesManaged = json["movesManaged"] == true
    originalNamespaces = (json["originalNamespaces"]?.arrayValue ?? []).compactMap(\.stringValue)
    releases = (json["releases"]?.arrayValue ?? []).map {
      HelmRelease(name: $0["name"]?.stringValue ?? "", namespace: $0["namespace"]?.stringValue ?? "")
    }
    timeout = .seconds(min(max(json["timeout"]?.int64Value ?? 0, 1), 3600))
  }

  func secret(named name: ObjectName) -> KubernetesObject {
    let json: JSONObject = [
      "step": .string(step.rawValue), "family": .string(family.rawValue),
      "namespace": namespace.map { .string($0) } ?? .null, "movesManaged": .bool(movesManaged),
      "originalNamespaces": .strings(originalNamespaces), "timeout": .int(timeout.seconds),
      "releases": .array(releases.map { ["name": .string($0.name), "namespace": .string($0.namespace)] }),
    ]
    var secret = KubernetesObject(.secret, name)
    secret.labels = [Self.label: "true"]
    secret["data"] = ["request": .string(Base64.encode(JSONText(json).bytes))]
    return secret
  }

  /// Returns an object as the handover will leave it.
  func assume(_ type: ResourceType, _ object: KubernetesObject) -> KubernetesObject {
    guard family == .eso, namespace == nil || object.name.namespace == namespace,
      movesManaged || Management.tool(object) == nil, let source = MovableSource(type, object), !source.isCoffers
    else { return object }
    return object.merging(source.handingOver)
  }
}
