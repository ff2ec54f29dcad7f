internal import KubernetesClient
internal import Primitives

/// The resources of the External Secrets Operator.
enum ExternalSecretsDefinitions {
  /// Manifests still use both versions. They have the same fields here, so that an object that passes through the older
  /// one loses nothing. They differ in what the API server fills in.
  enum Version: String, CaseIterable {
    case v1, v1beta1
  }

  static let all: [ResourceDefinition] = [
    define(
      .secretStore, ["ss"], storeColumns, { store(isCluster: false, $0) }),
    define(
      .clusterSecretStore, ["css"], storeColumns,
      { store(isCluster: true, $0) }),
    define(
      .externalSecret, ["es"], externalSecretColumns, externalSecret,
      selectable: [
        ".spec.secretStoreRef.name", ".spec.secretStoreRef.kind", ".spec.target.name", ".spec.refreshInterval",
      ]),
    define(
      .clusterExternalSecret, ["ces"],
      [
        Column(name: "Store", path: ".spec.externalSecretSpec.secretStoreRef.name"),
        Column(name: "Refresh Interval", path: ".spec.refreshTime"), .condition("Ready", "Ready"),
      ], clusterExternalSecret),
    alpha(.pushSecret, ["ps"], pushSecret),
    alpha(.clusterPushSecret, [], clusterPushSecret),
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
    _ type: ResourceType, _ shortNames: [String], _ columns: [Column],
    _ fields: (Version) -> Schema, selectable: [String] = []
  ) -> ResourceDefinition {
    ResourceDefinition(
      type: type, shortNames: shortNames, categories: ["external-secrets"],
      versions: Version.allCases.map { version in
        ResourceDefinition.Version(
          name: version.rawValue, fields: fields(version), columns: columns,
          selectable: version == .v1 ? selectable : [])
      })
  }

  private static func alpha(
    _ type: ResourceType, _ shortNames: [String], _ fields: Schema
  ) -> ResourceDefinition {
    ResourceDefinition(
      type: type, shortNames: shortNames, categories: ["external-secrets"],
      versions: [
        ResourceDefinition.Version(
          name: type.version, fields: fields,
          columns: [
            .age, .condition("Status", "Ready", "reason"),
            Column(name: "Last Sync", path: ".status.refreshTime", type: "date"),
          ])
      ])
  }
}
