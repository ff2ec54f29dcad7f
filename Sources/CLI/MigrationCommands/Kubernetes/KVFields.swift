internal import JSONText
internal import Primitives
internal import SecretMemory

/// The values of a Secret as fields of the KV engine. Fields are texts, so binary values are in base64.
struct KVFields {
  let fields: JSONObject
  /// The names of fields in base64.
  let encoded: [String]

  init(_ data: StringMap<SecretBytes>) {
    var encoded: [String] = []
    var fields: [(String, JSONValue)] = []
    for (key, value) in data.sorted(by: { $0.key < $1.key }) {
      let bytes = value.withBytes { Array($0) }
      if let text = Self.text(bytes) {
        fields.append((key, .string(text)))
      } else {
        encoded.append(key)
        fields.append((key, .string(Base64.encode(bytes))))
      }
    }
    self.fields = JSONObject(fields)
    self.encoded = encoded
  }

  /// Nil for bytes that people could not read or edit.
  private static func text(_ bytes: [UInt8]) -> String? {
    let isPrintable = bytes.allSatisfy { $0 >= 32 && $0 != 127 || $0 == 9 || $0 == 10 || $0 == 13 }
    return isPrintable ? String(validating: bytes, as: UTF8.self) : nil
  }
}
