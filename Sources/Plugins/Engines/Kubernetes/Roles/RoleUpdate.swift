internal import EngineAPI
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import YAML

enum RoleFields {
  static let namespaces = Field.commaStrings(
    "allowed_kubernetes_namespaces", "The namespaces in which the role issues tokens. * for all.")
  static let namespaceSelector = Field.string(
    "allowed_kubernetes_namespace_selector", "A label selector for more namespaces, in JSON or YAML."
  ).asFreeText
  static let account = Field.string("service_account_name", "An existing ServiceAccount.")
  static let existingRole = Field.string(
    "kubernetes_role_name", "An existing Role or ClusterRole for new ServiceAccounts.")
  static let rules = Field.string(
    "generated_role_rules", "The rules of a new Role or ClusterRole for each new ServiceAccount, in JSON or YAML."
  ).asFreeText
  static let roleType = Field.string("kubernetes_role_type", "Role (default) or ClusterRole.")
  static let defaultTTL = Field.duration(
    "token_default_ttl", "How long a token lasts if the request does not say it. 0 for the mount's default.")
  static let maxTTL = Field.duration("token_max_ttl", "The maximum for requests. 0 for the mount's.")
  static let audiences = Field.commaStrings(
    "token_default_audiences", "The audiences of tokens. Default: the API server's own.")
  static let nameTemplate = Field.string(
    "name_template", "The names of new objects, with {{.DisplayName}} and {{.RoleName}}."
  ).asFreeText
  static let labels = Field.keyValues("extra_labels", "Labels for new objects.")
  static let annotations = Field.keyValues("extra_annotations", "Annotations for new objects.")

  static let all = [
    namespaces.description, namespaceSelector.description, account.description, existingRole.description,
    rules.description, roleType.description, defaultTTL.description, maxTTL.description, audiences.description,
    nameTemplate.description, labels.description, annotations.description,
  ]
}

extension RoleRecord {
  /// Changes the fields that the request contains, and validates the role.
  mutating func update(from call: Call) throws(EngineError) {
    if let value = try call[RoleFields.namespaces] { namespaces = Self.sorted(value.map { $0.lowercased() }) }
    if let value = try call[RoleFields.namespaceSelector] { namespaceSelector = value }
    if let value = try call[RoleFields.account] { existingAccount = value }
    if let value = try call[RoleFields.existingRole] { existingRole = value }
    if let value = try call[RoleFields.rules] { generatedRules = value }
    let type = try call[RoleFields.roleType]
    if let value = try call[RoleFields.defaultTTL] { defaultTTL = value }
    if let value = try call[RoleFields.maxTTL] { maxTTL = value }
    if let value = try call[RoleFields.audiences] { audiences = Self.sorted(value) }
    if let value = try call[RoleFields.nameTemplate] { nameTemplate = value }
    if let value = try call[RoleFields.labels] { labels = value }
    if let value = try call[RoleFields.annotations] { annotations = value }

    if (namespaces ?? []).isEmpty && namespaceSelector.isEmpty {
      throw .invalid(
        "one (at least) of allowed_kubernetes_namespaces or allowed_kubernetes_namespace_selector must be set")
    }
    guard [existingAccount, existingRole, generatedRules].filter({ !$0.isEmpty }).count == 1 else {
      throw .invalid(
        "one (and only one) of service_account_name, kubernetes_role_name or generated_role_rules must be set")
    }
    if let type {
      switch type.lowercased() {
      case "", "role": isClusterRole = false
      case "clusterrole": isClusterRole = true
      default: throw .invalid("kubernetes_role_type must be either 'Role' or 'ClusterRole'")
      }
    }
    if !generatedRules.isEmpty { _ = try rules() }
    if maxTTL > .zero, defaultTTL > maxTTL {
      throw .invalid(
        "token_default_ttl \(defaultTTL.goDescription) cannot be greater than token_max_ttl \(maxTTL.goDescription)")
    }
    if !namespaceSelector.isEmpty { _ = try selector() }
    _ = try ObjectNames(template: nameTemplate)
  }

  private static func sorted(_ values: [String]) -> [String] {
    StringSet(values.filter { !$0.isEmpty }).sorted { $0 < $1 }
  }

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
