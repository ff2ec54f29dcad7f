internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

extension VaultResources {
  /// The annotation in which `SecretOrigin` records which state of the server's data a Secret's values came from.
  package static let originAnnotation: String = "origin.coffer.dev/secret"
  /// See `StableRendering`.
  static let renderingAnnotation: String = "rendered.coffer.dev/secret"

  /// Maps the data that a VaultStaticSecret has delivered to a Secret back to the KV fields that it came from.
  /// - Parameter path: the path that the resource reads on the server, including the server namespace.
  package static func storedFields(
    of object: KubernetesObject, in secret: KubernetesObject, path: String
  ) throws(StoredFields.Refusal) -> StoredFields {
    guard object.kind == ResourceType.vaultStaticSecret.kind else {
      throw .init("a \(object.kind) does not say how to write its path")
    }
    guard object.spec["version"]?.int64Value ?? 0 == 0 else { throw .init("it reads a fixed version") }
    let isVersioned = object.spec.text("type") == "kv-v2"
    let data = secret.decodedData
    if let bytes = data["_raw"] {
      let raw = try? JSONParser.parse(bytes)
      guard let fields = (isVersioned ? raw?["data"] : raw)?.objectValue else { throw .init("its key _raw is damaged") }
      return StoredFields(paths: [path], isVersioned: isVersioned, fields: fields)
    }
    let transformation = object.spec.object("destination").object("transformation")
    guard transformation.object("templates").isEmpty, transformation.objects("transformationRefs").isEmpty else {
      throw .init("it has templates, and no key _raw")
    }
    var fields: JSONObject = [:]
    for (key, value) in data.sorted(by: { $0.key < $1.key }) { fields[key] = try StoredFields.text(value, of: key) }
    return StoredFields(paths: [path], isVersioned: isVersioned, fields: fields)
  }
}
