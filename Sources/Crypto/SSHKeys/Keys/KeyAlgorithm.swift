package import Cryptography
internal import Primitives

/// The supported types of public keys, with their names in SSH (RFC 4253, section 6.6; RFC 5656; RFC 8709; PROTOCOL.u2f
/// of OpenSSH for security keys).
package enum KeyAlgorithm: String, Sendable, Hashable, CaseIterable {
  case rsa = "ssh-rsa"
  case ecdsa256 = "ecdsa-sha2-nistp256"
  case ecdsa384 = "ecdsa-sha2-nistp384"
  case ecdsa521 = "ecdsa-sha2-nistp521"
  case ed25519 = "ssh-ed25519"
  case securityKeyECDSA = "sk-ecdsa-sha2-nistp256@openssh.com"
  case securityKeyEd25519 = "sk-ssh-ed25519@openssh.com"

  /// Nil for a curve that SSH does not support.
  package init?(_ curve: AsymmetricKey.Curve) {
    switch curve {
    case .p224: return nil
    case .p256: self = .ecdsa256
    case .p384: self = .ecdsa384
    case .p521: self = .ecdsa521
    }
  }

  /// Nil for keys without a NIST curve.
  package var curve: AsymmetricKey.Curve? {
    switch self {
    case .ecdsa256, .securityKeyECDSA: .p256
    case .ecdsa384: .p384
    case .ecdsa521: .p521
    default: nil
    }
  }

  /// The name of the curve in the fields of a key (RFC 5656, section 10.1).
  package var curveName: String? {
    switch curve {
    case .p256: "nistp256"
    case .p384: "nistp384"
    case .p521: "nistp521"
    case .p224, nil: nil
    }
  }

  /// Whether the key is on a FIDO security key. Such a key belongs to an application.
  package var isSecurityKey: Bool { self == .securityKeyECDSA || self == .securityKeyEd25519 }

  /// The name of the certificate type for this key type (PROTOCOL.certkeys of OpenSSH).
  package var certificateName: String {
    switch self {
    case .securityKeyECDSA: "sk-ecdsa-sha2-nistp256-cert-v01@openssh.com"
    case .securityKeyEd25519: "sk-ssh-ed25519-cert-v01@openssh.com"
    default: rawValue + Self.certificateSuffix
    }
  }

  static let certificateSuffix = "-cert-v01@openssh.com"
}
