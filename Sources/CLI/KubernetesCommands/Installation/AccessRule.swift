internal import JSONText
internal import Primitives

/// Rights in a cluster (RBAC), with the reason for people who review them.
struct AccessRule {
  let reason: String
  let group: String
  let resources: [String]
  let verbs: [String]
  /// Only objects with these names; any if empty.
  var names: [String] = []

  /// As an element of `rules`, after a comment with the reason.
  var yaml: String {
    var text = reason.split(separator: "\n").map { "  # \($0)\n" }.joined()
    text += "  - apiGroups: [\(Manifest.quoted(group))]\n"
    text += "    resources:" + Self.list(resources)
    if !names.isEmpty { text += "    resourceNames:" + Self.list(names) }
    return text + "    verbs:" + Self.list(verbs)
  }

  /// Long lists have a line for each element.
  private static func list(_ values: [String]) -> String {
    let quoted = values.map(Manifest.quoted)
    let line = "[" + quoted.joined(separator: ", ") + "]\n"
    return line.utf8.count <= 100 ? " " + line : "\n" + quoted.map { "      - \($0)\n" }.joined()
  }
}

/// Help for writing manifests. They are written as text, because their comments explain them.
enum Manifest {
  /// A text in JSON is also one in YAML.
  static func quoted(_ text: String) -> String { JSONText(.string(text)).string }

  /// One text from several documents.
  static func joined(_ documents: [String]) -> String { documents.joined(separator: "---\n") }

  /// A role in a namespace, or for the whole cluster, and its binding to a ServiceAccount.
  static func role(
    _ name: String, namespace: String?, _ rules: [AccessRule], account: String, accountNamespace: String
  ) -> [String] {
    let kind = namespace == nil ? "ClusterRole" : "Role"
    let place = namespace.map { "  namespace: \(quoted($0))\n" } ?? ""
    let role = """
      # Rights in \(namespace == nil ? "the whole cluster" : "one namespace").
      apiVersion: rbac.authorization.k8s.io/v1
      kind: \(kind)
      metadata:
        name: \(name)
      \(place)rules:
      \(rules.map(\.yaml).joined())
      """
    let binding = """
      apiVersion: rbac.authorization.k8s.io/v1
      kind: \(kind)Binding
      metadata:
        name: \(name)
      \(place)roleRef:
        apiGroup: rbac.authorization.k8s.io
        kind: \(kind)
        name: \(name)
      subjects:
        - kind: ServiceAccount
          name: \(account)
          namespace: \(quoted(accountNamespace))

      """
    return [role, binding]
  }
}
