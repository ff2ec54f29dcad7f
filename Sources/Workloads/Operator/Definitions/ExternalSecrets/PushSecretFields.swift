internal import Primitives

/// PushSecret and ClusterPushSecret.
extension ExternalSecretsDefinitions {
  static let pushSecret = Schema.resource(
    "Writes a Kubernetes Secret to stores.", spec: pushSecretSpec,
    status: .object(
      "",
      [
        "refreshTime": .time("When the values were last written."),
        "syncedResourceVersion": .text("Identifies the state of the resource that was synced."),
        "conditions": conditions,
        "syncedPushSecrets": .map(.map(pushedData), "What was written, by store and path."),
      ]))

  static let clusterPushSecret = Schema.resource(
    "Makes a PushSecret in each selected namespace.",
    spec: .object(
      "",
      [
        "pushSecretSpec": pushSecretSpec.described("The spec of each PushSecret.").required,
        "pushSecretName": objectName.described("The name of the PushSecrets; that of this resource if empty."),
        "pushSecretMetadata": metadata.described("Labels and annotations of the PushSecrets."),
        "namespaceSelectors": namespaceSelectors, "refreshTime": .text("How often to look for namespaces."),
      ]),
    status: .object(
      "",
      [
        "pushSecretName": .text("The name of the PushSecrets."),
        "provisionedNamespaces": .texts("The namespaces that have one."), "failedNamespaces": failedNamespaces,
        "conditions": conditions,
      ]))

  private static let pushedStore = Schema.object(
    "",
    [
      "name": objectName.described("The name of the store."),
      "labelSelector": labelSelector.described("Selects stores by their labels."),
      "kind": storeKind.described("The kind of the store.").default("SecretStore"),
    ])

  private static let conversion = Schema.text("ReverseUnicode turns _U002f_ in keys back into /, and so on.").default(
    "None"
  ).oneOf("None", "ReverseUnicode")

  private static let pushedData = Schema.object(
    "",
    [
      "match": Schema.object(
        "Which key goes where.",
        [
          "secretKey": .text("A key of the Secret; all as one object if empty."),
          "remoteRef": Schema.object(
            "Where to write it.",
            ["remoteKey": .text("The path of the secret.").required, "property": .text("A field of the secret.")]
          ).required,
        ]
      ).required, "conversionStrategy": conversion, "metadata": .any("Has no effect."),
    ])

  private static let pushSecretSpec = Schema.object(
    "",
    [
      "refreshInterval": refreshInterval("How often to write."),
      "secretStoreRefs": Schema.list(pushedStore, "The stores to write to.").required,
      "selector": Schema.object(
        "What to write; exactly one.",
        [
          "secret": .object(
            "A Secret in the same namespace.",
            [
              "name": objectName.described("Its name."),
              "selector": labelSelector.described("Selects Secrets by their labels."),
            ]), "generatorRef": generatorReference,
        ]
      ).members(1...1).required,
      "updatePolicy": .text("IfNotExists leaves values alone that the store has.").default("Replace").oneOf(
        "Replace", "IfNotExists"),
      "deletionPolicy": .text(
        """
        Delete removes values from the store when they are no longer pushed. It spares what another PushSecret of \
        the namespace still pushes to the same server and path.
        """
      ).default("None")
        .oneOf("Delete", "None"),
      "data": .list(pushedData, "Single values."),
      "dataTo": .list(
        .object(
          "",
          [
            "storeRef": pushedStore.described("The store to write to."),
            "remoteKey": .text("One secret for all keys. Without it, each key becomes a secret."),
            "match": .object("Selects keys; all if empty.", ["regexp": .text("A regular expression.")]),
            "rewrite": rewrites, "conversionStrategy": conversion, "metadata": .any("Has no effect."),
          ]), "Several values at once."),
      "template": template(.v1),
    ])
}
