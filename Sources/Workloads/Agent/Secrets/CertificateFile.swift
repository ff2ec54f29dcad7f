internal import Client
internal import Cryptography
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import X509

/// A certificate with its key that a template wrote earlier. It is used again after a restart, so that restarts don't
/// issue new certificates.
enum CertificateFile {
  /// The part of its life, in per cent, after which a certificate is replaced.
  private static let usedPart: Int64 = 85
  private static let maxBlocks = 500

  /// Nil unless the file has exactly one certificate for the names of the query, with its key, that does not end soon.
  static func secret(in path: String, for query: SecretQuery, at now: Timestamp) -> Secret? {
    // Never from a link: the key would be copied into the file that replaces it.
    guard let file = try? FilePlace(path, followsLink: false).read(maxBytes: 1 << 20), file.status.st_nlink == 1,
      let blocks = PEM.all(in: String(decoding: file.bytes, as: UTF8.self)), blocks.count <= maxBlocks
    else { return nil }
    var seen: Set<Certificate> = []
    let certificates = blocks.filter { $0.label == "CERTIFICATE" }.compactMap { try? Certificate(der: $0.bytes) }
      .filter { seen.insert($0).inserted }
    let candidates = certificates.filter { !$0.isAuthority && hasNames($0, query) }
    guard let certificate = candidates.first, candidates.count == 1, isUsable(certificate, at: now),
      let key = key(of: certificate, in: blocks)
    else { return nil }
    var secret = Secret()
    let authorities = chain(of: certificate, in: certificates).map(\.pem)
    secret.data = [
      "certificate": .string(certificate.pem), "private_key": .string(key),
      "issuing_ca": .string(authorities.first ?? ""), "ca_chain": .strings(authorities),
      "serial_number": .string(certificate.serialNumber.colonHex),
    ]
    return secret
  }

  private static func key(of certificate: Certificate, in blocks: [PEM.Block]) -> String? {
    guard let wanted = try? AsymmetricKey(subjectPublicKeyInfo: certificate.publicKey) else { return nil }
    return blocks.filter { $0.label.hasSuffix("PRIVATE KEY") }.map { PEM.encode($0.label, $0.bytes) }
      .first { (try? AsymmetricKey(pem: SecretBytes($0)))?.hasSamePublicPart(as: wanted) ?? false }
  }

  /// The issuer, then its issuers. The file can have any order, and other authorities.
  private static func chain(of certificate: Certificate, in all: [Certificate]) -> [Certificate] {
    var chain = [certificate]
    var index = 0
    while index < chain.count {
      let last = chain[index]
      let known = chain
      chain += all.filter {
        $0.isAuthority && !known.contains($0) && last.issuer == $0.subject && last.hasSignature(of: $0)
      }
      index += 1
    }
    return Array(chain.dropFirst())
  }

  private static func isUsable(_ certificate: Certificate, at now: Timestamp) -> Bool {
    let life = certificate.notAfter - certificate.notBefore
    let end = certificate.notBefore + TimeSpan(nanoseconds: life.nanoseconds / 100 &* usedPart)
    return certificate.notBefore <= now && now < end
  }

  /// All names of the query and no others, so a name that leaves the template also leaves the certificate.
  private static func hasNames(_ certificate: Certificate, _ query: SecretQuery) -> Bool {
    func list(_ name: String) -> [String] {
      (query.arguments[name] ?? "").split(separator: ",").map { $0.trimmingWhitespace() }.filter { !$0.isEmpty }
    }
    let names = certificate.alternativeNames
    let hosts = StringSet((names.dnsNames + names.emailAddresses).map { $0.lowercased() })
    let commonName = query.arguments["common_name"] ?? ""
    let wantedHosts = StringSet(list("alt_names").map { $0.lowercased() })
    guard commonName.isEmpty || certificate.subject.commonName == commonName || hosts.contains(commonName.lowercased()),
      wantedHosts.allSatisfy(hosts.contains),
      hosts.allSatisfy({ wantedHosts.contains($0) || $0 == commonName.lowercased() }),
      StringSet(list("uri_sans")) == StringSet(names.uris)
    else { return false }
    let addresses = names.ipAddresses.compactMap { AddressBlock(IPAddress.text($0)) }
    let wantedAddresses = list("ip_sans")
    return wantedAddresses.allSatisfy { text in addresses.contains { $0.contains(text) } }
      && addresses.allSatisfy { address in wantedAddresses.contains { address.contains($0) } }
  }
}
