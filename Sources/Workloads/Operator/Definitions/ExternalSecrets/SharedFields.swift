internal import Primitives

/// Types that several kinds contain.
extension ExternalSecretsDefinitions {
  static let conditions = Schema.list(
    .object(
      "",
      [
        "type": .text().required, "status": .text().required, "reason": .text(), "message": .text(),
        "lastTransitionTime": .time(),
      ]), "What the operator found.")

  static let objectName = Schema.text().length(1...253).pattern(
    #"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"#)
  static let namespaceName = Schema.text().length(1...63).pattern("^[a-z0-9]([-a-z0-9]*[a-z0-9])?$")
  static let secretKey = Schema.text().length(1...253).pattern("^[-._a-zA-Z0-9]+$")

  static func secretReference(_ description: String = "") -> Schema {
    .object(description, ["name": objectName, "key": secretKey, "namespace": namespaceName])
  }

  static let serviceAccount = Schema.object(
    "The ServiceAccount that logs in.",
    ["name": objectName.required, "namespace": namespaceName, "audiences": .texts("The audiences of its token.")])

  static let labelSelector = Schema.object(
    "",
    [
      "matchLabels": .map(),
      "matchExpressions": .list(
        .object("", ["key": .text().required, "operator": .text().required, "values": .texts()])),
    ])

  static let metadata = Schema.object("", ["labels": .map(), "annotations": .map()])

  static let storeKind = Schema.text().oneOf("SecretStore", "ClusterSecretStore")
  static let storeReference = Schema.object("The store to read from.", ["name": objectName, "kind": storeKind])

  static let generatorReference = Schema.object(
    "The generator to call.",
    [
      "apiVersion": .text().standard("generators.external-secrets.io/v1alpha1"), "kind": .text().required,
      "name": objectName.required,
    ])

  static let retrySettings = Schema.object(
    "How requests to the server are repeated.", ["maxRetries": .int().atLeast(0), "retryInterval": .text()])

  static func refreshInterval(_ description: String) -> Schema { Schema.text(description).standard("1h0m0s") }

  static let namespaceSelectors = Schema.list(labelSelector, "Selects namespaces. One of them has to match.")

  static let rewrites = Schema.list(
    .object(
      "",
      [
        "regexp": .object(
          "Replaces what an expression matches in keys.", ["source": .text().required, "target": .text().required]),
        "transform": .object("Renders keys with a template.", ["template": .text().required]),
        "merge": .object(
          "Combines the values of all keys.",
          [
            "into": .text(), "priority": .texts(), "priorityPolicy": .text().oneOf("Strict", "IgnoreNotFound"),
            "conflictPolicy": .text().oneOf("Error", "Ignore"), "strategy": .text().oneOf("Extract", "JSON"),
          ]),
      ]
    ).members(1...1), "Changes the keys, one step after the other.")
}
