internal import Primitives

/// PushSecret and ClusterPushSecret.
extension ExternalSecretsDefinitions {
  static let pushSecret = Schema.resource(
    "Writes a Kubernetes Secret to stores.", spec: pushSecretSpec,
    status: .object(
      "",
      [
        "refreshTime": .time(), "syncedResourceVersion": .text(), "conditions": conditions,
        "syncedPushSecrets": .map(.map(pushedData), "What was written, by store and path."),
      ]))

  static let clusterPushSecret = Schema.resource(
    "Makes a PushSecret in each selected namespace.",
    spec: .object(
      "",
      [
        "pushSecretSpec": pushSecretSpec.required, "pushSecretName": objectName, "pushSecretMetadata": metadata,
        "namespaceSelectors": namespaceSelectors, "refreshTime": .text("How often to look for namespaces."),
      ]),
    status: .object(
      "",
      [
        "pushSecretName": .text(), "provisionedNamespaces": .texts(), "failedNamespaces": failedNamespaces,
        "conditions": conditions,
      ]))

  private static let pushedStore = Schema.object(
    "",
    ["name": objectName, "labelSelector": labelSelector, "kind": storeKind.standard("SecretStore")])

  private static let conversion = Schema.text().standard("None").oneOf("None", "ReverseUnicode")

  private static let pushedData = Schema.object(
    "",
    [
      "match": Schema.object(
        "",
        [
          "secretKey": .text("A key of the Secret; all as one object if empty."),
          "remoteRef": Schema.object("", ["remoteKey": .text().required, "property": .text()]).required,
        ]
      ).required, "conversionStrategy": conversion, "metadata": .any("Settings of the store's provider."),
    ])

  private static let pushSecretSpec = Schema.object(
    "",
    [
      "refreshInterval": refreshInterval("How often to write."),
      "secretStoreRefs": Schema.list(pushedStore, "The stores to write to.").required,
      "selector": Schema.object(
        "What to write; exactly one.",
        [
          "secret": .object("", ["name": objectName, "selector": labelSelector]), "generatorRef": generatorReference,
        ]
      ).members(1...1).required,
      "updatePolicy": .text().standard("Replace").oneOf("Replace", "IfNotExists"),
      "deletionPolicy": .text().standard("None").oneOf("Delete", "None"),
      "data": .list(pushedData, "Single values."),
      "dataTo": .list(
        .object(
          "",
          [
            "storeRef": pushedStore, "remoteKey": .text(), "match": .object("", ["regexp": .text()]),
            "rewrite": rewrites, "conversionStrategy": conversion, "metadata": .any(),
          ]), "Several values at once."),
      "template": template(.v1),
    ])
}
