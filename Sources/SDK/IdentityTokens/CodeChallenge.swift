internal import Cryptography
internal import Primitives
internal import SecretMemory

/// The challenge of PKCE, Proof Key for Code Exchange (RFC 7636): only the client that created it can exchange the
/// code.
package struct CodeChallenge: Sendable, Equatable {
  package enum Method: String, Sendable, CaseIterable {
    case plain
    case s256 = "S256"
  }

  package let text: String
  package let method: Method

  package init(_ text: String, method: Method) {
    self.text = text
    self.method = method
  }

  /// RFC 7636, sections 4.1 and 4.2: 43 to 128 unreserved characters.
  package static func isWellFormed(_ text: String) -> Bool {
    (43...128).contains(text.utf8.count)
      && text.utf8.allSatisfy { byte in
        byte.isASCIIAlphanumeric || "-._~".utf8.contains(byte)
      }
  }

  package func isMet(by verifier: String) -> Bool {
    let computed =
      switch method {
      case .plain: verifier
      case .s256: Base64.encode(HashFunction.sha256.digest(of: verifier.utf8), alphabet: .url, padded: false)
      }
    return Self.isWellFormed(verifier) && constantTimeEqual(computed, text)
  }
}
