internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import StorageAPI

/// The stored settings of a role: in which namespaces it issues tokens, for whom, and how long they last.
struct RoleRecord: Sendable, Equatable {
  // Lists and maps are nil until a client sets them.

  /// Sorted. `*` allows all.
  var namespaces: [String]?
  /// A label selector in JSON or YAML. It allows more namespaces than `namespaces`.
  var namespaceSelector = ""

  // One of these three is set.
  var existingAccount = ""
  var existingRole = ""
  /// `rules` in JSON or YAML.
  var generatedRules = ""

  /// For an existing and for a generated role: whether it is a ClusterRole.
  var isClusterRole = false
  var defaultTTL = TimeSpan.zero
  var maxTTL = TimeSpan.zero
  /// Sorted.
  var audiences: [String]?
  var nameTemplate = ""
  var labels: StringMap<String>?
  var annotations: StringMap<String>?

  var roleType: ResourceType { isClusterRole ? .clusterRole : .role }

  init() {}

  // MARK: Responses and storage

  func responseFields(name: String) -> JSONObject {
    var object = fields
    object["name"] = .string(name)
    return object.sorted
  }

  private var fields: JSONObject {
    func list(_ values: [String]?) -> JSONValue { values.map { .strings($0) } ?? .null }
    func map(_ values: StringMap<String>?) -> JSONValue {
      guard let values else { return .null }
      return .object(JSONObject(values.map { ($0.key, JSONValue.string($0.value)) }).sorted)
    }
    return [
      "allowed_kubernetes_namespaces": list(namespaces),
      "allowed_kubernetes_namespace_selector": .string(namespaceSelector),
      "service_account_name": .string(existingAccount), "kubernetes_role_name": .string(existingRole),
      "generated_role_rules": .string(generatedRules), "kubernetes_role_type": .string(roleType.kind),
      "token_default_ttl": .int(defaultTTL.seconds), "token_max_ttl": .int(maxTTL.seconds),
      "token_default_audiences": list(audiences), "name_template": .string(nameTemplate),
      "extra_labels": map(labels), "extra_annotations": map(annotations),
    ]
  }

  var bytes: [UInt8] { JSONText(fields).bytes }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = (try? JSONText(trusted: bytes).parsed())?.objectValue else {
      throw StoreError.damaged("a Kubernetes role cannot be read: write it again or restore a snapshot")
    }
    func text(_ name: String) -> String { record[name]?.stringValue ?? "" }
    func span(_ name: String) -> TimeSpan { .seconds(record[name]?.int64Value ?? 0) }
    func list(_ name: String) -> [String]? { record[name]?.arrayValue?.compactMap(\.stringValue) }
    func map(_ name: String) -> StringMap<String>? {
      (record[name]?.objectValue?.members).map { members in
        StringMap(members.map { ($0.name, $0.value.stringValue ?? "") }, uniquingKeysWith: { $1 })
      }
    }
    namespaces = list("allowed_kubernetes_namespaces")
    namespaceSelector = text("allowed_kubernetes_namespace_selector")
    existingAccount = text("service_account_name")
    existingRole = text("kubernetes_role_name")
    generatedRules = text("generated_role_rules")
    isClusterRole = text("kubernetes_role_type") == ResourceType.clusterRole.kind
    defaultTTL = span("token_default_ttl")
    maxTTL = span("token_max_ttl")
    audiences = list("token_default_audiences")
    nameTemplate = text("name_template")
    labels = map("extra_labels")
    annotations = map("extra_annotations")
  }
}
