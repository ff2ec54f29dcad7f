internal import Primitives
internal import Protobuf

/// The tokens that clients of a Vault hold. Vault puts the actual token into an envelope: `hvs.`, followed by a
/// protobuf message in base64. Verifying the envelope's signature would add nothing to verifying the token itself.
enum VaultTokenText {
  /// All envelopes begin like this, because their first field always has the value 1, and their second one 32 bytes.
  private static let beginning = "hvs.CAES"

  /// The token inside an envelope; nil for any other text.
  static func token(in text: String) -> String? {
    guard text.hasPrefix(beginning),
      let bytes = try? Base64.decode(String(text.dropFirst(4)), alphabet: .url, padded: false),
      let envelope = try? ProtobufMessage(bytes), envelope.int(1) == 1, envelope.bytes(2)?.count == 32,
      let content = try? envelope.message(3)
    else { return nil }
    let token = content.text(1)
    return token.isEmpty ? nil : token
  }
}
