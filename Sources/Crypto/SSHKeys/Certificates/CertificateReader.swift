internal import Primitives

/// A parsed certificate with its signature.
package struct SignedCertificate: Sendable, Equatable {
  package let certificate: SSHCertificate
  package let authority: PublicKey
  package let signatureAlgorithm: SSHSignatureAlgorithm
  private let signature: [UInt8]
  private let signedBytes: [UInt8]

  /// Parses a line such as `ssh-ed25519-cert-v01@openssh.com AAAA…`.
  package init(line: String) throws(SSHKeyError) {
    guard line.utf8.count <= 2 * SSHCertificate.maximumBytes else { throw .tooLarge }
    let parts = line.split(whereSeparator: { $0 == " " || $0 == "\t" || $0.isNewline })
    guard parts.count >= 2, let blob = try? Base64.decode(String(parts[1])) else { throw .malformed }
    try self.init(blob: blob)
    guard certificate.key.algorithm.certificateName == parts[0] else { throw .malformed }
  }

  package init(blob: [UInt8]) throws(SSHKeyError) {
    guard blob.count <= SSHCertificate.maximumBytes else { throw .tooLarge }
    var reader = WireReader(blob)
    let name = try reader.text()
    guard let algorithm = KeyAlgorithm.allCases.first(where: { $0.certificateName == name }) else {
      throw .unsupportedType("")
    }
    _ = try reader.string()
    let key = try Self.key(algorithm, &reader)
    let serial = try reader.uint64()
    guard let kind = SSHCertificate.Kind(rawValue: try reader.uint32()) else { throw .malformed }
    let keyID = try reader.text()
    let principals = try Self.principals(try reader.string())
    let validAfter = try reader.uint64()
    let validBefore = try reader.uint64()
    let criticalOptions = try Self.options(try reader.string())
    let extensions = try Self.options(try reader.string())
    _ = try reader.string()
    authority = try PublicKey(blob: try reader.string())
    let signature = try reader.string()
    try reader.finish()

    var parts = WireReader(signature)
    guard let scheme = SSHSignatureAlgorithm(rawValue: try parts.text()) else { throw .unsupportedType("") }
    self.signature = try parts.string()
    try parts.finish()
    signatureAlgorithm = scheme
    signedBytes = Array(blob.dropLast(signature.count + 4))
    certificate = SSHCertificate(
      key: key, kind: kind, serial: serial, keyID: keyID, principals: principals, validAfter: validAfter,
      validBefore: validBefore, criticalOptions: criticalOptions, extensions: extensions)
  }

  /// Whether the signature was made with the authority's key.
  package func hasValidSignature() throws -> Bool {
    try signatureAlgorithm.verify(signature, of: signedBytes, by: authority)
  }

  /// Reads the fields of the key and builds a public key from them.
  private static func key(_ algorithm: KeyAlgorithm, _ reader: inout WireReader) throws(SSHKeyError) -> PublicKey {
    var writer = ByteWriter()
    writer.string(algorithm.rawValue)
    let fields = (algorithm.curve != nil || algorithm == .rsa ? 2 : 1) + (algorithm.isSecurityKey ? 1 : 0)
    for _ in 0..<fields { writer.string(try reader.string()) }
    return try PublicKey(blob: writer.bytes)
  }

  private static func principals(_ bytes: [UInt8]) throws(SSHKeyError) -> [String] {
    var reader = WireReader(bytes)
    var names: [String] = []
    while !reader.isAtEnd {
      guard names.count < SSHCertificate.maximumPrincipals else { throw .tooLarge }
      names.append(try reader.text())
    }
    return names
  }

  private static func options(_ bytes: [UInt8]) throws(SSHKeyError) -> StringMap<String> {
    var reader = WireReader(bytes)
    var options: StringMap<String> = [:]
    var last: String?
    while !reader.isAtEnd {
      guard options.count < SSHCertificate.maximumOptions else { throw .tooLarge }
      let name = try reader.text()
      if let last, !last.utf8.lexicographicallyPrecedes(name.utf8) { throw .malformed }
      last = name
      let data = try reader.string()
      if data.isEmpty {
        options[name] = ""
      } else {
        var inner = WireReader(data)
        options[name] = try inner.text()
        try inner.finish()
      }
    }
    return options
  }
}
