package import JSONText
internal import Primitives

/// A wrapped key and the ID of the key that wrapped it.
package struct SealedKey: Sendable, Equatable {
  package var ciphertext: [UInt8]
  package var keyID: String

  package init(ciphertext: [UInt8], keyID: String) {
    self.ciphertext = ciphertext
    self.keyID = keyID
  }

  /// The stored format: `{"key_id": …, "ciphertext": …}`, with the ciphertext in base64.
  package var json: JSONObject { ["key_id": .string(keyID), "ciphertext": .string(Base64.encode(ciphertext))] }

  package init(json: JSONValue) throws(SealError) {
    guard let keyID = json["key_id"]?.stringValue, let text = json["ciphertext"]?.stringValue,
      let ciphertext = try? Base64.decode(text)
    else { throw .damaged }
    self.init(ciphertext: ciphertext, keyID: keyID)
  }
}
