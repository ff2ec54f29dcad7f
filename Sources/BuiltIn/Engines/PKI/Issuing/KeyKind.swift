internal import Cryptography
internal import EngineAPI
internal import Primitives

/// Converts `key_type` and `key_bits` to the kind of key to generate.
enum KeyKind {
  static let types = ["rsa", "ec", "ed25519"]

  /// The number of bits if the request has none.
  static func defaultBits(_ type: String) -> Int64 {
    switch type {
    case "rsa": 2048
    case "ec": 256
    default: 0
    }
  }

  static func of(type: String, bits: Int64) throws(EngineError) -> AsymmetricKey.Kind {
    let bits = bits == 0 ? defaultBits(type) : bits
    switch type {
    case "rsa":
      if bits < 2048 { throw .invalid("RSA keys < 2048 bits are unsafe and not supported: got \(bits)") }
      guard [2048, 3072, 4096, 8192].contains(bits) else {
        throw .invalid("unsupported bit length for RSA key: \(bits)")
      }
      return .rsa(bits: Int(bits))
    case "ec":
      switch bits {
      case 224: return .ecdsa(.p224)
      case 256: return .ecdsa(.p256)
      case 384: return .ecdsa(.p384)
      case 521: return .ecdsa(.p521)
      default: throw .invalid("unsupported bit length for EC key: \(bits)")
      }
    case "ed25519": return .ed25519
    default: throw .invalid("unknown key type \(type)")
    }
  }
}

extension AsymmetricKey.Kind {
  /// The `key_type` of this kind.
  var typeName: String {
    switch self {
    case .rsa: "rsa"
    case .ecdsa: "ec"
    case .ed25519: "ed25519"
    case .mlDSA, .mlKEM: "other"
    }
  }

  /// The length of RSA and EC keys; 0 for others.
  var bits: Int {
    switch self {
    case .rsa(let bits): bits
    case .ecdsa(.p224): 224
    case .ecdsa(.p256): 256
    case .ecdsa(.p384): 384
    case .ecdsa(.p521): 521
    default: 0
    }
  }
}
