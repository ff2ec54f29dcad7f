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
    for part in ["data", "stringData"] {
      if let values = object[part], !values.isNull, values.objectValue == nil {
        throw Invalid(description: "the Secret \(name): \(part) must have keys with values")
      }
    }
    var data: StringMap<SecretBytes> = [:]
    for member in object["data"]?.objectValue?.members ?? [] {
      // The API server ignores line breaks, which the program base64 writes.
      let letters = member.value.stringValue.map {
        String(decoding: $0.utf8.filter { $0 != 10 && $0 != 13 }, as: UTF8.self)
      }
      guard let letters, let bytes = try? Base64.decode(letters, strayBits: true) else {
        let what = Ciphertext.describe(value: Array((letters ?? "").utf8)[...]) ?? "not in base64"
        throw Invalid(description: "the Secret \(name): \(PlainText.quoted(member.name)) is \(what)")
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

  /// Names a value that is encrypted, or that stands for another one.
  var unfinishedValue: String? {
    for (key, value) in data.sorted(by: { $0.key < $1.key }) {
      let bytes = value.withBytes { Array($0) }
      let what = Ciphertext.describe(value: bytes[...]) ?? (Ciphertext.isPlaceholder(bytes) ? "a placeholder" : nil)
      if let what { return "in the Secret \(name), \(key) is \(what)" }
    }
    return nil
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
