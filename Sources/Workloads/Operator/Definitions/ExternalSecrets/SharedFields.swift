internal import Primitives

/// Types that several kinds contain.
extension ExternalSecretsDefinitions {
  static let conditions = Schema.list(
    .object(
      "",
      [
        "type": .text("What the condition is about, such as Ready.").required,
        "status": .text("Whether it holds.").required, "reason": .text("The cause, as one word."),
        "message": .text("The cause, for people."),
        "lastTransitionTime": .time("When the status last changed."),
      ]), "What the operator found.")

  static let objectName = Schema.text().length(1...253).pattern(
    #"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"#)
  static let namespaceName = Schema.text().length(1...63).pattern("^[a-z0-9]([-a-z0-9]*[a-z0-9])?$")
  static let secretKey = Schema.text().length(1...253).pattern("^[-._a-zA-Z0-9]+$")

  static func secretReference(_ description: String) -> Schema {
    .object(
      description,
      [
        "name": objectName.described("The name of the Secret."), "key": secretKey.described("The key in the Secret."),
        "namespace": namespaceName.described("Its namespace, for a ClusterSecretStore."),
      ])
  }

  static let serviceAccount = Schema.object(
    "The ServiceAccount that logs in.",
    [
      "name": objectName.described("The name of the ServiceAccount.").required,
      "namespace": namespaceName.described("Its namespace, for a ClusterSecretStore."),
      "audiences": .texts("The audiences of its token."),
    ])

  static let labelSelector = Schema.object(
    "",
    [
      "matchLabels": .map(.text(), "Labels that must all have these values."),
      "matchExpressions": .list(
        .object(
          "",
          [
            "key": .text("The name of a label.").required,
            "operator": .text("In, NotIn, Exists or DoesNotExist.").required,
            "values": .texts("The values for In and NotIn."),
          ]), "Conditions that must all hold."),
    ])

  static let metadata = Schema.object(
    "", ["labels": .map(.text(), "Labels to set."), "annotations": .map(.text(), "Annotations to set.")])

  static let storeKind = Schema.text().oneOf("SecretStore", "ClusterSecretStore")
  static let storeReference = Schema.object(
    "The store to read from.",
    [
      "name": objectName.described("The name of the store."),
      "kind": storeKind.described("Its kind; SecretStore if empty."),
    ])

  static let generatorReference = Schema.object(
    "The generator to call.",
    [
      "apiVersion": .text("The API version of the generator.").default("generators.external-secrets.io/v1alpha1"),
      "kind": .text(
        "VaultDynamicSecret, Password or UUID. Others are served only while the External Secrets Operator runs."
      ).required,
      "name": objectName.described("The name of the generator.").required,
    ])

  static let retrySettings = Schema.object(
    "Has no effect: the operator repeats the whole sync, with a growing delay.",
    ["maxRetries": .int("Has no effect.").atLeast(0), "retryInterval": .text("Has no effect.")])

  static func refreshInterval(_ description: String) -> Schema { Schema.text(description).default("1h0m0s") }

  static let namespaceSelectors = Schema.list(labelSelector, "Selects namespaces. One of them has to match.")

  static let rewrites = Schema.list(
    .object(
      "",
      [
        "regexp": .object(
          "Replaces what an expression matches in keys.",
          [
            "source": .text("A regular expression.").required,
            "target": .text("The replacement, with $1 for a group.").required,
          ]),
        "transform": .object(
          "Renders keys with a template.", ["template": .text("A Go template, with the key as .value.").required]),
        "merge": .object(
          "Combines the values of all keys.",
          [
            "into": .text("The key for the result of the strategy JSON."),
            "priority": .texts("Keys that come last, so that their fields win."),
            "priorityPolicy": .text("Whether a missing key of priority is an error (Strict).").oneOf(
              "Strict", "IgnoreNotFound"),
            "conflictPolicy": .text("Whether a field that occurs twice is an error.").oneOf("Error", "Ignore"),
            "strategy": .text("Extract makes a key of each field, JSON one object.").oneOf("Extract", "JSON"),
          ]),
      ]
    ).members(1...1), "Changes the keys, one step after the other.")
}
