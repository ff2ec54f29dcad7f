internal import CommandFramework
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import SecretMemory

/// A Secret of a cluster. Only `data` has its values.
struct ClusterSecret: Sendable {
  /// The object could not be stored in a cluster.
  struct Invalid: Error, Equatable, CustomStringConvertible { let description: String }

  /// Without values.
  let object: KubernetesObject
  let data: StringMap<SecretBytes>
  /// Annotations that can be published.
  let annotations: StringMap<String>

  var name: ObjectName { object.name }
  var type: String { object["type"]?.stringValue.flatMap { $0.isEmpty ? nil : $0 } ?? "Opaque" }
  var isImmutable: Bool { object["immutable"]?.boolValue ?? false }

  init(_ object: KubernetesObject) throws(Invalid) {
    let name = object.name
    // Names become paths and names of files.
    guard KubernetesName.isValid(name.name), KubernetesName.isValid(name.namespace) else {
      throw Invalid(description: "\(PlainText.quoted(name.description)) is not the name of a Secret")
    }
    var data: StringMap<SecretBytes> = [:]
    for member in object["data"]?.objectValue?.members ?? [] {
      guard let text = member.value.stringValue, let bytes = try? Base64.decode(text, strayBits: true) else {
        throw Invalid(description: "the Secret \(name): \(PlainText.quoted(member.name)) is not in base64")
      }
      data[member.name] = SecretBytes(copying: bytes)
    }
    for member in object["stringData"]?.objectValue?.members ?? [] {
      guard let text = member.value.stringValue else {
        throw Invalid(description: "the Secret \(name): \(PlainText.quoted(member.name)) is not a text")
      }
      data[member.name] = SecretBytes(copying: text.utf8)
    }
    for key in data.keys where !KubernetesName.isDataKey(key) {
      throw Invalid(description: "the Secret \(name): \(PlainText.quoted(key)) is not the name of a key")
    }
    self.data = data
    annotations = object.annotations.filter { annotation in
      !ToolMetadata.isForeign(annotation.key) && !Self.mayContainValues(annotation.value, data)
    }
    var object = object
    object["data"] = nil
    object["stringData"] = nil
    object.annotations = object.annotations.filter { !Self.mayContainValues($0.value, data) }
    self.object = object
  }

  func hasSameContents(as other: ClusterSecret) -> Bool { type == other.type && data == other.data }

  /// Tools store whole objects in annotations, also compressed. Short texts are searched for the values.
  private static func mayContainValues(_ text: String, _ data: StringMap<SecretBytes>) -> Bool {
    let text = Array(text.utf8)
    if text.count > 256 { return true }
    return data.values.contains { value in
      // Shorter values, such as "true" or a name, would be found everywhere.
      value.count >= 8
        && value.withBytes { text.contains($0) || text.contains(Base64.encode(Array($0), padded: false).utf8) }
    }
  }
}
