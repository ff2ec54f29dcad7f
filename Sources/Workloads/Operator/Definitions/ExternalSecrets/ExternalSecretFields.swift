internal import Primitives

/// ExternalSecret and ClusterExternalSecret.
extension ExternalSecretsDefinitions {
  static func externalSecret(_ version: Version) -> Schema {
    .resource(
      "Copies values from a store to a Kubernetes Secret.", spec: externalSecretSpec(version),
      status: .object(
        "",
        [
          "refreshTime": .time("When the values were last read. It can lag by ten minutes."),
          "syncedResourceVersion": .text("Identifies the state of the resource that was synced."),
          "conditions": conditions,
          "binding": .object("The Secret, for Service Binding.", ["name": .text("The name of the Secret.")]),
        ]))
  }

  static func clusterExternalSecret(_ version: Version) -> Schema {
    .resource(
      "Makes an ExternalSecret in each selected namespace.",
      spec: .object(
        "",
        [
          "externalSecretSpec": externalSecretSpec(version).described("The spec of each ExternalSecret.").required,
          "externalSecretName": objectName.described(
            "The name of the ExternalSecrets; that of this resource if empty."),
          "externalSecretMetadata": metadata.described("Labels and annotations of the ExternalSecrets."),
          "namespaceSelectors": namespaceSelectors,
          "namespaceSelector": labelSelector.described("Selects namespaces. An older form of namespaceSelectors."),
          "namespaces": .list(namespaceName, "Names of further namespaces."),
          "refreshTime": .text("How often to look for namespaces."),
        ]),
      status: .object(
        "",
        [
          "externalSecretName": .text("The name of the ExternalSecrets."),
          "provisionedNamespaces": .texts("The namespaces that have one."), "failedNamespaces": failedNamespaces,
          "conditions": conditions,
        ]))
  }

  static let failedNamespaces = Schema.list(
    .object("", ["namespace": .text("The name of the namespace.").required, "reason": .text("Why it failed.")]),
    "The namespaces in which it failed.")

  private static func externalSecretSpec(_ version: Version) -> Schema {
    let source: KeyValuePairs<String, Schema> = ["storeRef": storeReference, "generatorRef": generatorReference]
    let target = Schema.object(
      "The Kubernetes Secret to write.",
      [
        "name": Schema.text("The Secret's name; that of this resource if empty.").length(1...253),
        "creationPolicy": .text(
          "Owner: the Secret is deleted with this resource. Orphan: it stays. Merge: adds keys to an existing Secret. "
            + "CreateOrMerge: also creates it. None: writes nothing."
        ).default("Owner")
          .oneOf("Owner", "Orphan", "Merge", "None", "CreateOrMerge"),
        "deletionPolicy": .text(
          """
          What happens when the server says that the values are gone. Retain: the Secret stays, and the \
          resource stays ready if a secret has no fields or `find` finds nothing. Merge: its keys \
          are removed. Delete: it is deleted. After a proxy's 404, a missing engine or another error, it always \
          stays, and the resource is not ready.
          """
        ).default("Retain")
          .oneOf("Delete", "Merge", "Retain"),
        "immutable": .flag("Makes the Secret immutable."),
        "manifest": .object(
          "Another kind than Secret. Coffer's operator refuses it.",
          ["apiVersion": .text("Its API version.").required, "kind": .text("Its kind.").required]),
        "template": template(version),
      ])
    return .object(
      "",
      [
        "secretStoreRef": storeReference,
        "refreshInterval": refreshInterval("How often to read the values; 0 reads them once."),
        "refreshPolicy": .text("When to read: once, at each refreshInterval (default), or when this resource changes.")
          .oneOf("CreatedOnce", "Periodic", "OnChange"),
        "syncWindows": .object(
          "When values may be read.",
          [
            "kind": .text("Whether the windows allow or forbid reading.").required.oneOf("allow", "deny"),
            "windows": Schema.list(
              .object(
                "",
                [
                  "schedule": .text("When the window opens, in cron notation.").required,
                  "duration": .text("How long it stays open.").required,
                ]), "The times."
            ).required,
          ]),
        "target": target.default(["creationPolicy": "Owner", "deletionPolicy": "Retain"]),
        "data": .list(
          .object(
            "",
            [
              "secretKey": secretKey.described("The key in the Kubernetes Secret.").required,
              "remoteRef": remoteReference(version).described("The value to read.").required,
              "sourceRef": .object("Another source for this value.", source),
            ]), "Single values by key of the Secret."),
        "dataFrom": .list(
          .object(
            "",
            [
              "extract": remoteReference(version).described("Reads all fields of one secret."),
              "find": find(version).described(
                """
                Reads all secrets that match. It scans if the login has scan and no subfolder is denied. Otherwise \
                it lists each folder, and fails at a denied one.
                """), "rewrite": rewrites,
              "sourceRef": .object("Another source for these values.", source),
            ]), "Several values at once."),
      ])
  }

  private static func remoteReference(_ version: Version) -> Schema {
    strategies(version).adding([
      "key": .text("The secret's path.").required, "property": .text("A field of the secret."),
      "version": .text("The secret's version; the latest if empty."),
      "metadataPolicy": filledIn(
        .text("Fetch reads the custom metadata instead of the data.").oneOf("None", "Fetch"), "None", version),
    ])
  }

  private static func find(_ version: Version) -> Schema {
    strategies(version).adding([
      "path": .text("Where to search."),
      "name": .object("Selects secrets by their names.", ["regexp": .text("A regular expression.")]),
      "tags": .map(.text(), "The custom metadata that secrets must have."),
    ])
  }

  private static func strategies(_ version: Version) -> Schema {
    .object(
      "",
      [
        "conversionStrategy": filledIn(
          .text("Characters that keys cannot have become _, or with Unicode _U002f_ and so on.").oneOf(
            "Default", "Unicode"), "Default", version),
        "decodingStrategy": filledIn(decoding, "None", version),
        "nullBytePolicy": .text("Fail refuses values with a null byte.").oneOf("Ignore", "Fail"),
      ])
  }

  static let decoding = Schema.text("How values are decoded. Auto decodes those that are base64.").oneOf(
    "Auto", "Base64", "Base64URL", "None")

  /// In v1, the API server no longer writes these into objects, because deployment tools took them for changes.
  private static func filledIn(_ schema: Schema, _ value: String, _ version: Version) -> Schema {
    version == .v1beta1 ? schema.default(.string(value)) : schema
  }
}
