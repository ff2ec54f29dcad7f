internal import EngineAPI
package import JSONText
internal import KubernetesClient
internal import Primitives
internal import SecretMemory
package import VaultRecords

extension KubernetesSecrets {
  /// Converts the connection of a Vault's mount. The route would refuse one without a host, because the conversion need
  /// not run in the pod whose cluster it means.
  package static func migrateConfiguration(_ folder: VaultFolder, into converted: ConvertedData) throws {
    guard let record = try folder.json("config") else { return }
    func text(_ name: String) -> String { record[name]?.stringValue ?? "" }
    var configuration = KubernetesMountConfiguration()
    configuration.host = text("kubernetes_host").trimmingWhitespace()
    configuration.authorities = text("kubernetes_ca_cert")
    configuration.token = KubernetesMountConfiguration.credential(text("service_account_jwt"))
    configuration.ignoresPod = record["disable_local_ca_jwt"] == true
    try converted.put(KubernetesMountConfiguration.key, configuration.encoded)
    converted.count("configurations")
  }

  /// The kind and the data of a lease for a token that Vault has issued. There, too, a generated role owns the other
  /// objects, and otherwise the binding does.
  package static func lease(vault data: JSONObject) -> (kind: String, data: JSONObject) {
    func text(_ name: String) -> String { data[name]?.stringValue ?? "" }
    func owned(by type: ResourceType, _ name: String) -> (kind: String, data: JSONObject) {
      let owner = AccountObjects.owner(type, name: name, namespace: text("service_account_namespace"))
      return (KubernetesMount.createdAccountKind, owner)
    }
    let role = text("created_role")
    let binding = text("created_role_binding")
    if !role.isEmpty {
      return owned(by: text("created_role_type") == ResourceType.clusterRole.kind ? .clusterRole : .role, role)
    }
    if binding.isEmpty { return (KubernetesMount.existingAccountKind, [:]) }
    return owned(by: data["cluster_role_binding"] == true ? .clusterRoleBinding : .roleBinding, binding)
  }
}
