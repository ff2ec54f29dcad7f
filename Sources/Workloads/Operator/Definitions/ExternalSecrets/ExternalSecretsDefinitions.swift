internal import Primitives

/// The resources of the External Secrets Operator.
enum ExternalSecretsDefinitions {
  static let group = "external-secrets.io"

  /// Manifests still use both versions. They have the same fields here, so that an object that passes through the older
  /// one loses nothing. They differ in what the API server fills in.
  enum Version: String, CaseIterable {
    case v1, v1beta1
  }

  static let all: [ResourceDefinition] = [
    define(
      "SecretStore", "secretstores", ["ss"], storeColumns, { store(isCluster: false, $0) }),
    define(
      "ClusterSecretStore", "clustersecretstores", ["css"], isNamespaced: false, storeColumns,
      { store(isCluster: true, $0) }),
    define(
      "ExternalSecret", "externalsecrets", ["es"], externalSecretColumns, externalSecret,
      selectable: [
        ".spec.secretStoreRef.name", ".spec.secretStoreRef.kind", ".spec.target.name", ".spec.refreshInterval",
      ]),
    define(
      "ClusterExternalSecret", "clusterexternalsecrets", ["ces"], isNamespaced: false,
      [
        Column(name: "Store", path: ".spec.externalSecretSpec.secretStoreRef.name"),
        Column(name: "Refresh Interval", path: ".spec.refreshTime"), .condition("Ready", "Ready"),
      ], clusterExternalSecret),
    alpha("PushSecret", "pushsecrets", ["ps"], pushSecret),
    alpha("ClusterPushSecret", "clusterpushsecrets", [], isNamespaced: false, clusterPushSecret),
  ]

  typealias Column = ResourceDefinition.Column

  private static let storeColumns: [Column] = [
    .age, .condition("Status", "Ready", "reason"), Column(name: "Capabilities", path: ".status.capabilities"),
    .condition("Ready", "Ready"),
  ]
  private static let externalSecretColumns: [Column] = [
    Column(name: "StoreType", path: ".spec.secretStoreRef.kind"),
    Column(name: "Store", path: ".spec.secretStoreRef.name"),
    Column(name: "Refresh Interval", path: ".spec.refreshInterval"), .condition("Status", "Ready", "reason"),
    .condition("Ready", "Ready"), Column(name: "Last Sync", path: ".status.refreshTime", type: "date"),
  ]

  private static func define(
    _ kind: String, _ plural: String, _ shortNames: [String], isNamespaced: Bool = true, _ columns: [Column],
    _ fields: (Version) -> Schema, selectable: [String] = []
  ) -> ResourceDefinition {
    ResourceDefinition(
      group: group, kind: kind, plural: plural, shortNames: shortNames, categories: ["external-secrets"],
      isNamespaced: isNamespaced,
      versions: Version.allCases.map { version in
        ResourceDefinition.Version(
          name: version.rawValue, fields: fields(version), columns: columns,
          selectable: version == .v1 ? selectable : [])
      })
  }

  private static func alpha(
    _ kind: String, _ plural: String, _ shortNames: [String], isNamespaced: Bool = true, _ fields: Schema
  ) -> ResourceDefinition {
    ResourceDefinition(
      group: group, kind: kind, plural: plural, shortNames: shortNames, categories: ["external-secrets"],
      isNamespaced: isNamespaced,
      versions: [
        ResourceDefinition.Version(
          name: "v1alpha1", fields: fields,
          columns: [
            .age, .condition("Status", "Ready", "reason"),
            Column(name: "Last Sync", path: ".status.refreshTime", type: "date"),
          ])
      ])
  }
}
