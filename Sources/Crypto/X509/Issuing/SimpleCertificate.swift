package import Cryptography
package import Primitives

extension CertificateContent {
  /// A self-issued certificate with only a common name, and without extensions.
  /// - Throws: `.library` if the name is empty or has more than 64 characters (RFC 5280, appendix A.1).
  init(
    commonName: String, publicKey: [UInt8], from start: Timestamp, until end: Timestamp, random: RandomSource
  ) throws(CryptographyError) {
    guard (1...64).contains(commonName.unicodeScalars.count) else { throw .library }
    let name = DistinguishedName.der([[.init(type: DistinguishedName.AttributeType.commonName, value: commonName)]])
    self.init(
      serialNumber: .random(random), issuer: name, subject: name, notBefore: start, notAfter: DateTime(end),
      publicKey: publicKey, extensions: [])
  }

  /// Describes a self-issued certificate for TLS. Its validity starts a minute ago, to allow for clock skew.
  /// - Parameter server: the names of a server certificate, or nil for a CA certificate.
  package init(
    commonName: String, publicKey: [UInt8], server: AlternativeNames?, isAlsoClient: Bool = false, days: Int64,
    now: Timestamp = WallClock.system.now(), random: RandomSource
  ) throws(CryptographyError) {
    let end = now + .hours(24 * Int64(Int32(clamping: days)))
    try self.init(commonName: commonName, publicKey: publicKey, from: now - .minutes(1), until: end, random: random)
    guard let server else {
      extensions = [.basicConstraints(isAuthority: true), .keyUsage([.certificateSigning, .crlSigning])]
      return
    }
    extensions = [
      .basicConstraints(isAuthority: false), .keyUsage(.digitalSignature),
      .extendedKeyUsage(
        [ExtendedKeyUsage.serverAuthentication] + (isAlsoClient ? [ExtendedKeyUsage.clientAuthentication] : [])),
    ]
    if !server.isEmpty { extensions.append(.alternativeNames(server, isCritical: false)) }
  }
}

extension AlternativeNames {
  /// Sorts server names into IP addresses and DNS names. Returns nil if a name is neither an IP address nor made of the
  /// characters of host names.
  package init?(servers: [String]) {
    self.init()
    for name in servers {
      if let address = IPAddress.bytes(name) {
        ipAddresses.append(address)
      } else if name.utf8.allSatisfy({ $0.isASCIIAlphanumeric || "-_.*".utf8.contains($0) }) {
        dnsNames.append(name)
      } else {
        return nil
      }
    }
  }
}
