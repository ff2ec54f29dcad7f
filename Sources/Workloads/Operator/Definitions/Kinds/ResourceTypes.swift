package import KubernetesClient
internal import Primitives

/// The API names of the kinds in `ResourceKind.all`. Manifests of the External Secrets Operator with `v1beta1` reach
/// Coffer as `v1`, because the API server returns each object in the version that is asked for. The CRDs of that
/// operator's releases before 0.16 have no `v1`.
extension ResourceType {
  package static let vaultConnection: ResourceType = vso("VaultConnection", "vaultconnections")
  package static let vaultAuth: ResourceType = vso("VaultAuth", "vaultauths")
  package static let vaultAuthGlobal: ResourceType = vso("VaultAuthGlobal", "vaultauthglobals")
  package static let secretTransformation: ResourceType = vso("SecretTransformation", "secrettransformations")
  package static let vaultStaticSecret: ResourceType = vso("VaultStaticSecret", "vaultstaticsecrets")
  package static let vaultDynamicSecret: ResourceType = vso("VaultDynamicSecret", "vaultdynamicsecrets")
  package static let vaultPKISecret: ResourceType = vso("VaultPKISecret", "vaultpkisecrets")

  package static let secretStore: ResourceType = eso("SecretStore", "secretstores")
  package static let clusterSecretStore: ResourceType = eso(
    "ClusterSecretStore", "clustersecretstores", isNamespaced: false)
  package static let externalSecret: ResourceType = eso("ExternalSecret", "externalsecrets")
  package static let clusterExternalSecret: ResourceType = eso(
    "ClusterExternalSecret", "clusterexternalsecrets", isNamespaced: false)
  package static let pushSecret: ResourceType = eso("PushSecret", "pushsecrets", version: "v1alpha1")
  package static let clusterPushSecret: ResourceType = eso(
    "ClusterPushSecret", "clusterpushsecrets", version: "v1alpha1", isNamespaced: false)

  package static let passwordGenerator: ResourceType = generator("Password", "passwords")
  package static let uuidGenerator: ResourceType = generator("UUID", "uuids")
  /// A generator of the External Secrets Operator. `vaultDynamicSecret` has the same kind in another group.
  package static let dynamicSecretGenerator: ResourceType = generator("VaultDynamicSecret", "vaultdynamicsecrets")
  package static let clusterGenerator: ResourceType = generator(
    "ClusterGenerator", "clustergenerators", isNamespaced: false)

  static func vso(_ kind: String, _ plural: String) -> ResourceType {
    ResourceType(group: ResourceFamily.vso.group, version: "v1beta1", kind: kind, plural: plural)
  }

  static func generator(_ kind: String, _ plural: String, isNamespaced: Bool = true) -> ResourceType {
    ResourceType(
      group: GeneratorDefinitions.group, version: "v1alpha1", kind: kind, plural: plural, isNamespaced: isNamespaced)
  }

  private static func eso(
    _ kind: String, _ plural: String, version: String = "v1", isNamespaced: Bool = true
  ) -> ResourceType {
    ResourceType(
      group: ResourceFamily.eso.group, version: version, kind: kind, plural: plural, isNamespaced: isNamespaced,
      olderVersion: version == "v1" ? "v1beta1" : nil)
  }
}
