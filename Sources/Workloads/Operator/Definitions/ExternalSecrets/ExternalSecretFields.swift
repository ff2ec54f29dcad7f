internal import Primitives

/// ExternalSecret and ClusterExternalSecret.
extension ExternalSecretsDefinitions {
  static func externalSecret(_ version: Version) -> Schema {
    .resource(
      "Copies values from a store to a Kubernetes Secret.", spec: externalSecretSpec(version),
      status: .object(
        "",
        [
          "refreshTime": .time(), "syncedResourceVersion": .text(), "conditions": conditions,
          "binding": .object("The Secret, for Service Binding.", ["name": .text()]),
        ]))
  }

  static func clusterExternalSecret(_ version: Version) -> Schema {
    .resource(
      "Makes an ExternalSecret in each selected namespace.",
      spec: .object(
        "",
        [
          "externalSecretSpec": externalSecretSpec(version).required,
          "externalSecretName": objectName, "externalSecretMetadata": metadata,
          "namespaceSelectors": namespaceSelectors, "namespaceSelector": labelSelector,
          "namespaces": .list(namespaceName),
          "refreshTime": .text("How often to look for namespaces."),
        ]),
      status: .object(
        "",
        [
          "externalSecretName": .text(), "provisionedNamespaces": .texts(), "failedNamespaces": failedNamespaces,
          "conditions": conditions,
        ]))
  }

  static let failedNamespaces = Schema.list(.object("", ["namespace": .text().required, "reason": .text()]))

  private static func externalSecretSpec(_ version: Version) -> Schema {
    let source: KeyValuePairs<String, Schema> = ["storeRef": storeReference, "generatorRef": generatorReference]
    let target = Schema.object(
      "The Kubernetes Secret to write.",
      [
        "name": Schema.text("The Secret's name; that of this resource if empty.").length(1...253),
        "creationPolicy": .text("Who owns the Secret.").standard("Owner")
          .oneOf("Owner", "Orphan", "Merge", "None", "CreateOrMerge"),
        "deletionPolicy": .text("What happens when the values are gone.").standard("Retain")
          .oneOf("Delete", "Merge", "Retain"),
        "immutable": .flag("Makes the Secret immutable."),
        "manifest": .object("Another kind than Secret.", ["apiVersion": .text().required, "kind": .text().required]),
        "template": template(version),
      ])
    return .object(
      "",
      [
        "secretStoreRef": storeReference,
        "refreshInterval": refreshInterval("How often to read the values; 0 reads them once."),
        "refreshPolicy": .text().oneOf("CreatedOnce", "Periodic", "OnChange"),
        "syncWindows": .object(
          "When values may be read.",
          [
            "kind": .text().required.oneOf("allow", "deny"),
            "windows": Schema.list(.object("", ["schedule": .text().required, "duration": .text().required])).required,
          ]),
        "target": target.standard(["creationPolicy": "Owner", "deletionPolicy": "Retain"]),
        "data": .list(
          .object(
            "",
            [
              "secretKey": secretKey.required, "remoteRef": remoteReference(version).required,
              "sourceRef": .object("Another source for this value.", source),
            ]), "Single values by key of the Secret."),
        "dataFrom": .list(
          .object(
            "",
            [
              "extract": remoteReference(version), "find": find(version), "rewrite": rewrites,
              "sourceRef": .object("Another source for these values.", source),
            ]), "Several values at once."),
      ])
  }

  private static func remoteReference(_ version: Version) -> Schema {
    strategies(version).adding([
      "key": .text("The secret's path.").required, "property": .text("A field of the secret."),
      "version": .text("The secret's version; the latest if empty."),
      "metadataPolicy": filledIn(.text().oneOf("None", "Fetch"), "None", version),
    ])
  }

  private static func find(_ version: Version) -> Schema {
    strategies(version).adding([
      "path": .text("Where to search."), "name": .object("", ["regexp": .text()]),
      "tags": .map(.text(), "The custom metadata that secrets must have."),
    ])
  }

  private static func strategies(_ version: Version) -> Schema {
    .object(
      "",
      [
        "conversionStrategy": filledIn(.text().oneOf("Default", "Unicode"), "Default", version),
        "decodingStrategy": filledIn(decoding, "None", version),
        "nullBytePolicy": .text().oneOf("Ignore", "Fail"),
      ])
  }

  static let decoding = Schema.text().oneOf("Auto", "Base64", "Base64URL", "None")

  /// In v1, the API server no longer writes these into objects, because deployment tools took them for changes.
  private static func filledIn(_ schema: Schema, _ value: String, _ version: Version) -> Schema {
    version == .v1beta1 ? schema.standard(.string(value)) : schema
  }
}
