internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import X509

/// The settings for a role's client certificates.
struct ClientCertificateSettings: Sendable, Equatable {
  /// The template of the common name, which is also the username. Empty for the connection's `username_template`.
  var commonNameTemplate: String
  /// In PEM. Empty if it is not set yet.
  var caCertificate: String
  var caPrivateKey: SecretBytes
  /// `rsa`, `ec` or `ed25519`.
  var keyType: String
  var keyBits: Int64
  var signatureBits: Int64

  init(_ config: StringMap<String>) throws(EngineError) {
    commonNameTemplate = config["common_name_template"] ?? ""
    caCertificate = config["ca_cert"] ?? ""
    caPrivateKey = SecretBytes(copying: (config["ca_private_key"] ?? "").utf8)
    keyType = config["key_type"] ?? ""
    let sizes: [Int64]
    switch keyType {
    case "rsa": sizes = [2048, 3072, 4096]
    case "ec": sizes = [256, 224, 384, 521]
    // Ed25519 keys have a fixed size, so `key_bits` is ignored.
    case "ed25519": sizes = []
    default: throw Self.invalid("invalid key_type")
    }
    keyBits = sizes.isEmpty ? 0 : try Self.number("key_bits", config, among: sizes)
    signatureBits = try Self.number("signature_bits", config, among: [256, 384, 512])
  }

  private static func invalid(_ reason: String) -> EngineError {
    .invalid("credential_config validation failed: \(reason)")
  }

  /// Returns the first of `values` if the member is absent or 0.
  private static func number(
    _ name: String, _ config: StringMap<String>, among values: [Int64]
  ) throws(EngineError) -> Int64 {
    guard let text = config[name], !text.isEmpty, text != "0" else { return values.first ?? 0 }
    guard let value = Int64(text), values.contains(value) else { throw invalid("invalid \(name): \(text)") }
    return value
  }

  var config: JSONObject {
    var config: JSONObject = ["key_type": .string(keyType), "signature_bits": .int(signatureBits)]
    if keyBits > 0 { config["key_bits"] = .int(keyBits) }
    if !commonNameTemplate.isEmpty { config["common_name_template"] = .string(commonNameTemplate) }
    if !caCertificate.isEmpty { config["ca_cert"] = .string(caCertificate) }
    if caPrivateKey.count > 0 {
      config["ca_private_key"] = .string(caPrivateKey.withBytes { String(decoding: $0, as: UTF8.self) })
    }
    return config
  }

  // MARK: The authority

  /// Throws if the settings are not sufficient to issue a certificate.
  func check() throws(EngineError) {
    if caCertificate.isEmpty {
      throw Self.invalid("missing required \(commonNameTemplate.isEmpty ? "common_name_template" : "ca_cert")")
    }
    if caPrivateKey.count == 0 { throw Self.invalid("missing required ca_private_key") }
    _ = try authority()
  }

  func authority() throws(EngineError) -> CertificateAuthority {
    if caCertificate.isEmpty || caPrivateKey.count == 0 {
      throw Self.invalid("client certificates need both ca_cert and ca_private_key")
    }
    do throws(CertificateAuthority.ValidationError) {
      return try CertificateAuthority(certificate: caCertificate, privateKey: caPrivateKey)
    } catch {
      switch error {
      case .certificate: throw Self.invalid("ca_cert is not a certificate in PEM format")
      case .privateKey: throw Self.invalid("ca_private_key is not an unencrypted private key in PEM format")
      case .keyMismatch: throw Self.invalid("ca_private_key is not the key of ca_cert")
      case .notAnAuthority: throw Self.invalid("ca_cert is not allowed to sign certificates")
      }
    }
  }

  var key: AsymmetricKey.Kind {
    switch keyType {
    case "rsa": .rsa(bits: Int(clamping: keyBits))
    case "ec": .ecdsa(AsymmetricKey.Curve(rawValue: "P-\(keyBits)") ?? .p256)
    default: .ed25519
    }
  }

  var hash: HashFunction { signatureBits == 512 ? .sha512 : signatureBits == 384 ? .sha384 : .sha256 }
}
