package import Cryptography
internal import Primitives

/// How certificates, requests, CRLs and OCSP responses are signed (RFC 5280, section 4.1.1.2).
package enum SignatureAlgorithm: Sendable, Hashable {
  case ecdsa(HashFunction)
  case rsa(HashFunction)
  case rsaPSS(HashFunction)
  case ed25519

  /// - Parameters:
  ///   - bits: the length of the hash for RSA keys, 0 for 256. The curve of an EC key determines its hash.
  /// - Returns: nil if the key cannot sign, or there is no hash of this length.
  package init?(for key: AsymmetricKey.Kind, bits: Int = 0, usesPSS: Bool = false) {
    switch key {
    case .ecdsa(.p224), .ecdsa(.p256): self = .ecdsa(.sha256)
    case .ecdsa(.p384): self = .ecdsa(.sha384)
    case .ecdsa(.p521): self = .ecdsa(.sha512)
    case .rsa:
      let hash: HashFunction
      switch bits {
      case 0, 256: hash = .sha256
      case 384: hash = .sha384
      case 512: hash = .sha512
      default: return nil
      }
      self = usesPSS ? .rsaPSS(hash) : .rsa(hash)
    case .ed25519: self = .ed25519
    case .mlDSA, .mlKEM: return nil
    }
  }

  /// Whether keys of this kind can make such signatures.
  package func suits(_ key: AsymmetricKey.Kind) -> Bool {
    switch (self, key) {
    case (.ecdsa, .ecdsa), (.rsa, .rsa), (.rsaPSS, .rsa), (.ed25519, .ed25519): true
    default: false
    }
  }

  private static let names: [(name: String, algorithm: SignatureAlgorithm)] = [
    ("SHA256WithRSA", .rsa(.sha256)), ("SHA384WithRSA", .rsa(.sha384)), ("SHA512WithRSA", .rsa(.sha512)),
    ("ECDSAWithSHA256", .ecdsa(.sha256)), ("ECDSAWithSHA384", .ecdsa(.sha384)), ("ECDSAWithSHA512", .ecdsa(.sha512)),
    ("SHA256WithRSAPSS", .rsaPSS(.sha256)), ("SHA384WithRSAPSS", .rsaPSS(.sha384)),
    ("SHA512WithRSAPSS", .rsaPSS(.sha512)), ("Ed25519", .ed25519),
  ]

  /// Reads the name that the API uses, in any case. Nil if it is unknown.
  package init?(name: String) {
    guard let found = Self.names.first(where: { $0.name.lowercased() == name.lowercased() }) else { return nil }
    self = found.algorithm
  }

  /// The name in the API, such as `ECDSAWithSHA256`.
  package var name: String { Self.names.first { $0.algorithm == self }?.name ?? "" }

  /// The AlgorithmIdentifier in DER.
  package var identifier: [UInt8] {
    switch self {
    case .ecdsa(.sha384): DER.sequence(Self.identifier("1.2.840.10045.4.3.3"))
    case .ecdsa(.sha512): DER.sequence(Self.identifier("1.2.840.10045.4.3.4"))
    case .ecdsa: DER.sequence(Self.identifier("1.2.840.10045.4.3.2"))
    case .rsa(.sha384): DER.sequence(Self.identifier("1.2.840.113549.1.1.12"), Self.null)
    case .rsa(.sha512): DER.sequence(Self.identifier("1.2.840.113549.1.1.13"), Self.null)
    case .rsa: DER.sequence(Self.identifier("1.2.840.113549.1.1.11"), Self.null)
    case .rsaPSS(let hash): DER.sequence(Self.identifier("1.2.840.113549.1.1.10"), Self.pssParameters(hash))
    case .ed25519: DER.sequence(Self.identifier("1.3.101.112"))
    }
  }

  private static let null = DER.value(.null, [])
  private static func identifier(_ text: String) -> [UInt8] { DER.objectIdentifier(text) ?? [] }

  /// The hash, MGF1 with the same hash, and a salt of its length (RFC 4055, section 3.1).
  private static func pssParameters(_ hash: HashFunction) -> [UInt8] {
    let number = hash == .sha512 ? "2.16.840.1.101.3.4.2.3" : hash == .sha384 ? "2.16.840.1.101.3.4.2.2" : sha256
    let algorithm = DER.sequence(identifier(number), null)
    return DER.sequence(
      DER.explicit(0, algorithm), DER.explicit(1, DER.sequence(identifier("1.2.840.113549.1.1.8"), algorithm)),
      DER.explicit(2, DER.integer(UInt64(hash.outputBytes))))
  }
  private static let sha256 = "2.16.840.1.101.3.4.2.1"
}

extension AsymmetricKey {
  /// The signature of `content`, without any structure around it.
  package func signature(
    of content: [UInt8], _ algorithm: SignatureAlgorithm
  ) throws(CryptographyError) -> [UInt8] {
    switch algorithm {
    case .ecdsa(let hash): try sign(hash.digest(of: content), .ecdsa)
    case .rsa(let hash): try sign(hash.digest(of: content), .pkcs1(hash))
    case .rsaPSS(let hash): try sign(hash.digest(of: content), .pss(hash, .hash))
    case .ed25519: try sign(content, .ed25519)
    }
  }

  /// The signed structure of X.509: the content, the algorithm and the signature. Certificates, requests and CRLs all
  /// have this form.
  /// - Parameter content: in DER. It contains the same algorithm, except in a request.
  package func signed(_ content: [UInt8], _ algorithm: SignatureAlgorithm) throws(CryptographyError) -> [UInt8] {
    DER.sequence(content, algorithm.identifier, DER.bits(try signature(of: content, algorithm)))
  }
}
