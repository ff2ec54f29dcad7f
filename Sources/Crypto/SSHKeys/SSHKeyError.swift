internal import Primitives

/// The error for an invalid key or certificate. It never contains parts of the input, except the name of a key type.
package enum SSHKeyError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The input does not follow the format.
  case malformed
  /// An unsupported key type. The name is empty if it is not printable.
  case unsupportedType(String)
  /// The input exceeds a limit for sizes or counts.
  case tooLarge
  /// The private key is protected by a passphrase.
  case encrypted
  /// The values are not a valid key, for example a point that is not on the curve, or an RSA key that is too short.
  case invalidKey
  /// A certificate where a key was expected.
  case isCertificate

  package var description: String {
    switch self {
    case .malformed: "the text is not a key in a supported format"
    case .unsupportedType(let name): name.isEmpty ? "unknown key type" : "key type \(name) is not supported"
    case .tooLarge: "the key is too large"
    case .encrypted: "the private key is protected by a passphrase; remove it first (ssh-keygen -p)"
    case .invalidKey: "the values are not a valid key"
    case .isCertificate: "this is a certificate, not a public key"
    }
  }
}
