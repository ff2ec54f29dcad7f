internal import Primitives
internal import SecretMemory

extension ValueRules {
  /// Decodes a value and checks it.
  /// - Parameter name: what an error names: the key and field, never the value.
  func applied(to value: SecretBytes, of name: @autoclosure () -> String) throws(SyncFailure) -> SecretBytes {
    guard let decoded = decoded(value) else {
      throw SyncFailure("\(name()) is not encoded in \(decoding == .base64URL ? "base64url" : "base64")")
    }
    if refusesNullBytes && decoded.withBytes({ $0.contains(0) }) {
      throw SyncFailure("\(name()) contains a null byte, which nullBytePolicy Fail refuses")
    }
    return decoded
  }

  private func decoded(_ value: SecretBytes) -> SecretBytes? {
    switch decoding {
    case .none: value
    case .base64: Self.decode(value, .standard)
    case .base64URL: Self.decode(value, .url)
    case .automatic: Self.decode(value, .standard) ?? Self.decode(value, .url) ?? value
    }
  }

  private static func decode(_ value: SecretBytes, _ alphabet: Base64.Alphabet) -> SecretBytes? {
    let text = value.withBytes { String(decoding: $0, as: UTF8.self) }
    return (try? Base64.decode(text, alphabet: alphabet, strayBits: true)).map { SecretBytes(copying: $0) }
  }
}
