internal import Cryptography
internal import JSONText
package import KubernetesClient
internal import Primitives
package import SecretMemory
internal import X509

/// The certificate authority that the pods of one installation share. One Kubernetes Secret has its certificate, for
/// clients, and another one has the seed of its private key.
package struct PodAuthority: Sendable {
  struct Issuer {
    let key: AsymmetricKey
    let certificate: Certificate
  }

  private static let days: Int64 = 30 * 365
  /// The PKCS #8 encoding of a P-256 private key in hex, up to where its scalar begins (RFC 5208, RFC 5915).
  private static let keyHeader: String = "3041020100301306072a8648ce3d020106082a8648ce3d030107042730250201010420"

  private let api: any KubernetesAPI
  private let secret: ObjectName
  private let sealKey: (@Sendable () throws -> SecretBytes)?

  /// Creates an authority whose certificate is in the Kubernetes Secret `secret`.
  /// - Parameter sealKey: returns the seal key from which the authority's key is derived; nil for a random key. A
  ///   restored installation derives the same authority from its saved seal key, so the agents in running pods still
  ///   trust it.
  package init(_ api: any KubernetesAPI, secret: ObjectName, sealKey: (@Sendable () throws -> SecretBytes)?) {
    self.api = api
    self.secret = secret
    self.sealKey = sealKey
  }

  /// Returns the key and certificate of the CA that the server's pods share, and first creates their Kubernetes Secrets
  /// if they are missing.
  /// - Parameter isUnsealed: whether the seal key has opened the data. A wrong key must not decide the CA for good.
  func issuer(now: Timestamp, random: RandomSource, isUnsealed: Bool) throws -> Issuer {
    let name = ObjectName(namespace: secret.namespace, name: secret.name + "-key")
    let seed = try value("seed", in: name) {
      guard isUnsealed || sealKey == nil else {
        throw KubernetesError(status: 0, "the Secret \(name) is created when a node is unsealed")
      }
      let source = try sealKey?() ?? SecretBytes(count: 32, fill: random.fill)
      // Trim the seal key, because people save it with or without a line break, and both must give the same authority.
      let text = source.withBytes { SecretBytes(copying: $0.trimming { $0.isASCIIWhitespace }) }
      return HMACKey(text).authenticate("coffer/certificate-authority")
    }
    let key = try AsymmetricKey(pkcs8: SecretBytes(copying: (Hex.decode(Self.keyHeader) ?? []) + seed))
    let pem = try value("ca.crt", in: secret) {
      var content = try CertificateContent(
        commonName: "Coffer in-cluster CA", publicKey: key.subjectPublicKeyInfo(), server: nil, days: Self.days,
        now: now, random: random)
      // The CA certificate has a fixed start date, so that a clock that is wrong today cannot make it invalid for
      // years.
      content.notBefore = Timestamp(seconds: 1_700_000_000)
      content.extensions.append(.subjectKeyID(Certificate.keyID(ofPublicKey: content.publicKey)))
      return Array(PEM.encode("CERTIFICATE", try content.signed(by: key, .ecdsa(.sha256))).utf8)
    }
    guard let certificate = try Certificate.all(pem: String(decoding: pem, as: UTF8.self)).first,
      try certificate.publicKey == key.subjectPublicKeyInfo()
    else { throw KubernetesError(status: 0, "the Secret \(secret) does not belong to the key in \(name): delete it") }
    return Issuer(key: key, certificate: certificate)
  }

  /// Reads a value from a Secret, and creates the Secret if it is missing. If several pods create it at once, one wins,
  /// and all use the winner's value.
  private func value(_ key: String, in name: ObjectName, make: () throws -> [UInt8]) throws -> [UInt8] {
    var found = try api.get(.secret, name)
    if found == nil {
      var new = KubernetesObject(.secret, name)
      new["data"] = .object(JSONObject([(key, .string(Base64.encode(try make())))]))
      try api.createUnlessPresent(.secret, new)
      found = try api.get(.secret, name)
    }
    guard let bytes = found?["data"]?[key]?.stringValue.flatMap({ try? Base64.decode($0) }) else {
      throw KubernetesError(status: 0, "the Secret \(name) has no key \"\(key)\"")
    }
    return bytes
  }
}
