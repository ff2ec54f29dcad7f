internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions
internal import VaultSecrets

/// Stands for the cluster while the operator's own code finds out what a resource needs.
///
/// Resources of the operator must be in the manifests. ServiceAccounts, Secrets and VaultConnections can come from
/// elsewhere, and decide nothing about access, so they always exist here.
final class ManifestCluster {
  /// Custom resources that the manifests lack, in the order in which they were needed.
  private(set) var missing: [ObjectKey] = []
  private let objects: [KubernetesObject]
  /// Every name that a manifest gives to an entry of a Secret or ConfigMap.
  private let entryNames: StringSet

  init(_ objects: [KubernetesObject]) {
    self.objects = objects
    var names: StringSet = ["ca.crt", "tls.crt", "tls.key", "id", "jwt", "token"]
    for object in objects { Self.collectEntryNames(.object(object.json), &names) }
    entryNames = names
  }

  /// Runs a function of the operator, which ends with an error or a result.
  func run<Result>(
    _ body: (Attempt) throws(Interruption) -> Result
  ) -> Swift.Result<Result, Interruption> {
    missing = []
    let attempt = Attempt(now: Timestamp(seconds: 0), cache: { self.object($0) }, search: { self.all($0, $1) })
    return attempt.result(of: body) { action in
      // The functions only read; nothing is created and no server is asked.
      guard case .get(let type, let name) = action else { return .done }
      return .object(self.object(ObjectKey(type, name)))
    }
  }

  func object(_ key: ObjectKey) -> KubernetesObject? {
    // Their contents can come from elsewhere, even if the manifests have the objects.
    if key.type == .secret || key.type == .configMap { return standIn(key) }
    if let found = all(key.type, key.name.namespace).first(where: { $0.name == key.name }) { return found }
    if key.type.group.isEmpty || key.type == .vaultConnection { return standIn(key) }
    if !missing.contains(key) { missing.append(key) }
    return nil
  }

  /// The namespace in which the manifests have an object of this kind and name.
  func otherNamespace(of key: ObjectKey) -> String? {
    all(key.type, nil).first { $0.name.name == key.name.name }?.name.namespace
  }

  private func all(_ type: ResourceType, _ namespace: String?) -> [KubernetesObject] {
    // The API server converts versions, so only the group counts.
    objects.filter { object in
      let group = object.apiVersion.contains("/") ? object.apiVersion.split(separator: "/").first.map(String.init) : ""
      return object.kind == type.kind && group.map { $0 == type.group } ?? false
        && (!type.isNamespaced || object.name.namespace == namespace ?? object.name.namespace)
    }
  }

  private func standIn(_ key: ObjectKey) -> KubernetesObject {
    var object = KubernetesObject(key.type, key.name)
    let certificate = "-----BEGIN CERTIFICATE-----"
    let isSecret = key.type == .secret
    if isSecret || key.type == .configMap {
      let value = isSecret ? Base64.encode(Array(certificate.utf8)) : certificate
      object["data"] = .object(JSONObject(entryNames.sorted().map { ($0, JSONValue.string(value)) }))
    }
    return object
  }

  private static func collectEntryNames(_ value: JSONValue, _ names: inout StringSet) {
    for member in value.objectValue?.members ?? [] {
      if member.name == "key", let name = member.value.stringValue { names.insert(name) }
      collectEntryNames(member.value, &names)
    }
    for element in value.arrayValue ?? [] { collectEntryNames(element, &names) }
  }
}
