internal import JSONText
internal import Primitives

/// The fields of a secret as a Kubernetes Secret stores them.
enum SecretFields {
  /// Texts byte for byte, everything else as JSON.
  static func bytes(_ value: JSONValue) -> [UInt8] {
    if case .string(let text) = value { return Array(text.utf8) }
    return JSONText(sorting: value).bytes
  }
}
