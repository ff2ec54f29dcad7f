package import Cryptography
internal import Primitives

/// A public key in the format of SSH. It is always a valid key.
package struct PublicKey: Sendable, Equatable {
  package let algorithm: KeyAlgorithm
  /// The binary format, which starts with the name of the algorithm.
  package let blob: [UInt8]
  /// The comment after the key in its line, or an empty string.
  package var comment = ""
  /// The length of the modulus for RSA. All other algorithms have a fixed length.
  package let bits: Int

  /// The maximum size of a blob. The largest supported RSA key needs little more than a kilobyte.
  package static let maximumBytes = 16 << 10
  package static let rsaBits = 1024...8192

  /// Parses the binary format.
  package init(blob: [UInt8]) throws(SSHKeyError) {
    guard blob.count <= Self.maximumBytes else { throw .tooLarge }
    var reader = WireReader(blob)
    let name = try reader.text()
    guard let algorithm = KeyAlgorithm(rawValue: name) else { throw Self.unsupportedType(name) }
    bits = try Self.check(algorithm, &reader)
    try reader.finish()
    self.algorithm = algorithm
    self.blob = blob
  }

  /// Parses a line such as `ssh-ed25519 AAAAC3… mona@laptop`, or only its base64 part. It ignores a byte order mark. It
  /// does not accept options before the key, as in `authorized_keys`.
  package init(line: String) throws(SSHKeyError) {
    guard line.utf8.count <= 2 * Self.maximumBytes else { throw .tooLarge }
    let text = Self.trimmed(line.utf8.withoutByteOrderMark)
    guard !text.contains(10), !text.contains(13), !text.contains(0) else { throw .malformed }
    let parts = text.split(maxSplits: 2, whereSeparator: Self.isBlank)
    if parts.count == 1, let blob = try? Base64.decode(String(decoding: parts[0], as: UTF8.self)) {
      try self.init(blob: blob)
      return
    }
    guard parts.count >= 2 else { throw .malformed }
    let name = String(decoding: parts[0], as: UTF8.self)
    guard KeyAlgorithm(rawValue: name) != nil else { throw Self.unsupportedType(name) }
    guard let blob = try? Base64.decode(String(decoding: parts[1], as: UTF8.self)) else { throw .malformed }
    try self.init(blob: blob)
    guard algorithm.rawValue == name else { throw .malformed }
    if parts.count == 3 { comment = String(decoding: Self.trimmed(parts[2]), as: UTF8.self) }
  }

  /// The public part of a key.
  package init(_ key: AsymmetricKey) throws(CryptographyError) {
    var writer = ByteWriter()
    switch key.kind {
    case .rsa:
      let numbers = try key.rsaPublic()
      algorithm = .rsa
      bits = numbers.modulus.count * 8 - (numbers.modulus.first?.leadingZeroBitCount ?? 0)
      writer.string(algorithm.rawValue)
      writer.number(numbers.exponent)
      writer.number(numbers.modulus)
    case .ecdsa(let curve):
      guard let named = KeyAlgorithm(curve) else { throw .unsuitableKey }
      algorithm = named
      bits = Self.bits(curve)
      writer.string(algorithm.rawValue)
      writer.string(algorithm.curveName ?? "")
      writer.string(try key.ecdsaPoint())
    case .ed25519:
      algorithm = .ed25519
      bits = 256
      writer.string(algorithm.rawValue)
      writer.string(try key.rawPublicKey())
    case .mlDSA, .mlKEM: throw .unsuitableKey
    }
    blob = writer.bytes
  }

  /// The line for files such as `authorized_keys`, without a line feed.
  package var line: String {
    "\(algorithm.rawValue) \(Base64.encode(blob))" + (comment.isEmpty ? "" : " \(comment)")
  }

  /// The key for verifying signatures. Security keys are not supported.
  package func verificationKey() throws(SSHKeyError) -> AsymmetricKey {
    if algorithm.isSecurityKey { throw .unsupportedType(algorithm.rawValue) }
    var reader = WireReader(blob)
    _ = try reader.string()
    return try Self.key(algorithm, &reader).key
  }

  // MARK: The fields after the name

  /// Validates the fields of the key and returns its length in bits.
  private static func check(_ algorithm: KeyAlgorithm, _ reader: inout WireReader) throws(SSHKeyError) -> Int {
    let (_, bits) = try key(algorithm, &reader)
    // The application of a security key, such as `ssh:`.
    if algorithm.isSecurityKey { _ = try reader.text() }
    return bits
  }

  private static func key(
    _ algorithm: KeyAlgorithm, _ reader: inout WireReader
  ) throws(SSHKeyError) -> (key: AsymmetricKey, bits: Int) {
    if let curve = algorithm.curve {
      guard try reader.text() == algorithm.curveName else { throw .malformed }
      let point = try reader.string()
      guard let key = try? AsymmetricKey(curve, point: point, scalar: nil) else { throw .invalidKey }
      return (key, bits(curve))
    }
    if algorithm == .rsa {
      let exponent = try reader.positiveNumber()
      let modulus = try reader.positiveNumber()
      let bits = modulus.count * 8 - (modulus.first?.leadingZeroBitCount ?? 0)
      // With an exponent of 1, encryption changes nothing. An even exponent has no inverse.
      guard rsaBits.contains(bits), let last = exponent.last, last & 1 == 1, exponent != [1],
        let key = try? AsymmetricKey(rsaModulus: modulus, exponent: exponent, secret: nil)
      else { throw .invalidKey }
      return (key, bits)
    }
    guard let key = try? AsymmetricKey(ed25519Public: try reader.string()) else { throw .invalidKey }
    return (key, 256)
  }

  private static func bits(_ curve: AsymmetricKey.Curve) -> Int {
    switch curve {
    case .p224: 224
    case .p256: 256
    case .p384: 384
    case .p521: 521
    }
  }

  private static func unsupportedType(_ name: String) -> SSHKeyError {
    if name.hasSuffix(KeyAlgorithm.certificateSuffix) { return .isCertificate }
    let isName = name.utf8.count <= 64 && name.utf8.allSatisfy { $0.isASCIIGraphic }
    return .unsupportedType(isName ? name : "")
  }

  private static func isBlank(_ c: UInt8) -> Bool { c == 0x20 || c == 9 }

  private static func trimmed(_ text: Substring.UTF8View) -> Substring.UTF8View {
    text.trimming { isBlank($0) || $0 == 10 || $0 == 13 }
  }
}
