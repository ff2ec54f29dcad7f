internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import SecretMemory

extension ExternalSecret {
  /// Returns the name of the `SecretOrigin` annotation for an ExternalSecret. Each resource has its own, because
  /// several can merge into one Secret.
  package static func originAnnotation(of name: String) -> String {
    "origin.coffer.dev/" + DataHash.digest(name).prefix(16)
  }

  /// Maps the data that an ExternalSecret has delivered to a Secret back to the KV fields that it came from.
  /// - Parameter find: looks up a SecretStore or ClusterSecretStore.
  package static func storedFields(
    of object: KubernetesObject, in secret: KubernetesObject, find: (ResourceType, ObjectName) -> KubernetesObject?
  ) throws(StoredFields.Refusal) -> [StoredFields] {
    let template = object.spec["target"]?["template"]
    guard template?["data"]?.objectValue?.isEmpty != false, template?["templateFrom"]?.arrayValue?.isEmpty != false
    else {
      throw .init("it has a template")
    }
    guard let resource = try? ExternalSecret(object) else { throw .init("it is not valid") }
    var data = secret.secretData.mapValues(\.bytes)
    if [.merge, .createOrMerge].contains(resource.target.creationPolicy) {
      let written = WrittenFields(secret, manager: SecretNames.fieldManager(of: resource.name.name))
      data = data.filter { written.data.contains($0.key) }
    }
    var found: [StoredFields] = []
    for entry in resource.data {
      guard let bytes = data.removeValue(forKey: entry.secretKey) else { continue }
      var fields: JSONObject = [:]
      if let property = entry.reference.property {
        fields[property] = try StoredFields.text(bytes, of: entry.secretKey)
      } else {
        guard let whole = (try? JSONParser.parse(bytes))?.objectValue else {
          throw .init("\(entry.secretKey) is not valid JSON")
        }
        fields = whole
      }
      found.append(try resource.stored(fields, at: entry.reference, in: entry.store, find))
    }
    if data.isEmpty || resource.dataFrom.count == resource.generators.count { return found }
    guard resource.dataFrom.count == 1, let source = resource.dataFrom.first, source.rewrites.isEmpty,
      case .extract(let reference) = source.source, reference.property == nil
    else { throw .init("its dataFrom does not tell where each key came from") }
    var fields: JSONObject = [:]
    for (key, value) in data.sorted(by: { $0.key < $1.key }) { fields[key] = try StoredFields.text(value, of: key) }
    return found + [try resource.stored(fields, at: reference, in: source.store, find)]
  }

  private func stored(
    _ fields: JSONObject, at reference: RemoteReference, in store: StoreReference?,
    _ find: (ResourceType, ObjectName) -> KubernetesObject?
  ) throws(StoredFields.Refusal) -> StoredFields {
    guard reference.version == nil, !reference.fetchesMetadata, reference.values.decoding == .none else {
      throw .init("it reads a fixed version or the metadata of \(reference.key), or decodes it")
    }
    guard let store = store ?? self.store, let object = find(store.type, store.objectName(from: name.namespace)),
      let provider = try? SecretStore(object).vault(),
      let places = try? SecretPaths(mount: provider.path, version: provider.version).secret(reference.key)
    else { throw .init("its store is missing or not valid") }
    return StoredFields(
      paths: places.map { ServerRequest.completePath($0.data, in: provider.namespace) },
      isVersioned: provider.version == .v2, fields: fields)
  }
}
