internal import Primitives

/// Recognises a token that is encrypted for its client (RFC 7516, section 9), which this method cannot read.
enum EncryptedToken {
  /// The end of a message about an unreadable token. Empty if the token is not encrypted.
  static func advice(_ text: String) -> String {
    let parts = text.utf8.split(separator: UInt8(ascii: "."), maxSplits: 5, omittingEmptySubsequences: false)
    // The Base64 of a header begins with these letters, which stand for its brace and first quotation mark.
    guard parts.count == 5, text.hasPrefix("ey") else { return "" }
    return ": it is encrypted (JWE); turn off the encryption of tokens at the issuer"
  }
}
