internal import Cryptography
package import Primitives

/// An OpenSSH certificate, version 01 (PROTOCOL.certkeys).
package struct SSHCertificate: Sendable, Equatable {
  package enum Kind: UInt32, Sendable { case user = 1, host = 2 }

  package var key: PublicKey
  package var kind: Kind
  package var serial: UInt64
  package var keyID: String
  /// User or host names. Some programs accept a certificate without principals for every name, others for none.
  package var principals: [String]
  /// The period of validity in seconds since the Unix epoch. The end is exclusive.
  package var validAfter: UInt64
  package var validBefore: UInt64
  package var criticalOptions: StringMap<String>
  package var extensions: StringMap<String>

  /// OpenSSH rejects certificates with more principals or options.
  package static let maximumPrincipals = 256
  package static let maximumOptions = 256
  /// The maximum size of a certificate, for reading and signing.
  package static let maximumBytes = 128 << 10

  package init(
    key: PublicKey, kind: Kind, serial: UInt64, keyID: String, principals: [String], validAfter: UInt64,
    validBefore: UInt64, criticalOptions: StringMap<String>, extensions: StringMap<String>
  ) {
    self.key = key
    self.kind = kind
    self.serial = serial
    self.keyID = keyID
    self.principals = principals
    self.validAfter = validAfter
    self.validBefore = validBefore
    self.criticalOptions = criticalOptions
    self.extensions = extensions
  }

  /// The signed certificate as a line, without a comment and a line feed.
  /// - Parameter nonce: 32 random bytes, so that the signed content is not predictable.
  /// - Throws: `SSHKeyError.tooLarge` if the certificate exceeds the limits above, or the signer's error.
  package func signed(by signer: CertificateSigner, nonce: [UInt8]) throws -> String {
    guard principals.count <= Self.maximumPrincipals, criticalOptions.count <= Self.maximumOptions,
      extensions.count <= Self.maximumOptions
    else { throw SSHKeyError.tooLarge }
    var writer = ByteWriter()
    writer.string(key.algorithm.certificateName)
    writer.string(nonce)
    var keyFields = WireReader(key.blob)
    _ = try keyFields.string()
    writer.raw(keyFields.rest())
    writer.uint64(serial)
    writer.uint32(kind.rawValue)
    writer.string(keyID)
    writer.string(Self.packed(principals))
    writer.uint64(validAfter)
    writer.uint64(validBefore)
    writer.string(Self.packed(criticalOptions))
    writer.string(Self.packed(extensions))
    writer.string("")
    writer.string(signer.publicKey.blob)
    guard writer.bytes.count <= Self.maximumBytes else { throw SSHKeyError.tooLarge }
    writer.string(try signer.sign(writer.bytes))
    return "\(key.algorithm.certificateName) \(Base64.encode(writer.bytes))"
  }

  private static func packed(_ principals: [String]) -> [UInt8] {
    var writer = ByteWriter()
    for principal in principals { writer.string(principal) }
    return writer.bytes
  }

  /// Encodes options sorted by name. A value that is not empty is a string inside of a string.
  private static func packed(_ options: StringMap<String>) -> [UInt8] {
    var writer = ByteWriter()
    for (name, value) in options.sorted(by: { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }) {
      writer.string(name)
      var data = ByteWriter()
      if !value.isEmpty { data.string(value) }
      writer.string(data.bytes)
    }
    return writer.bytes
  }
}
