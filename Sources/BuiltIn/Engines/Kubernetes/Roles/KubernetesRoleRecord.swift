internal import EngineAPI
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import YAML

/// The stored settings of a role: in which namespaces it issues tokens, for whom, and how long they last.
struct KubernetesRoleRecord: Record {
  enum Kind: String, Choice {
    case role = "Role"
    case clusterRole = "ClusterRole"
  }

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

  /// For an existing and for a generated role.
  var kind: Kind = .role
  var defaultTTL = TimeSpan.zero
  var maxTTL = TimeSpan.zero
  /// Sorted.
  var audiences: [String]?
  var nameTemplate = ""
  var labels: StringMap<String>?
  var annotations: StringMap<String>?

  var roleType: ResourceType { kind == .clusterRole ? .clusterRole : .role }

  /// The list `rules` of a Role.
  func rules() throws(EngineError) -> JSONValue {
    // JSON is YAML, too.
    guard let rules = (try? YAMLReader.readLiterally(Array(generatedRules.utf8)))?.value["rules"],
      rules.arrayValue?.allSatisfy(Self.isRule) == true
    else { throw .invalid("failed to parse 'generated_role_rules' as an object with a list of rules") }
    return rules
  }

  /// All members of a rule are lists of strings.
  private static func isRule(_ value: JSONValue) -> Bool {
    value.objectValue?.members.allSatisfy { member in
      member.value.arrayValue?.allSatisfy { $0.stringValue != nil } == true
    } == true
  }

  func selector() throws(EngineError) -> LabelSelector {
    do throws(LabelSelector.Invalid) { return try LabelSelector(namespaceSelector) } catch {
      throw .invalid("failed to parse 'allowed_kubernetes_namespace_selector' as a label selector")
    }
  }
}
