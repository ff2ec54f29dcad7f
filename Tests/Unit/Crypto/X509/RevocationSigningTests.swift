import CertificateFixture
import Cryptography
import Primitives
import SecretMemory
import Testing

@testable import X509

/// Signs CRLs and OCSP responses, and lets our own readers and the `openssl` command check them.
@Suite struct RevocationSigningTests {
  let folder: CertificateFolder
  let now = WallClock.system.now()

  init() throws { folder = CertificateFolder() }

  private func authority(_ key: String) throws -> (certificate: Certificate, key: AsymmetricKey) {
    try folder.issue(
      "ca", "/CN=Shop CA", serial: "1", ["basicConstraints=critical,CA:true", "keyUsage=critical,keyCertSign,cRLSign"],
      key: key)
    try folder.run("openssl pkcs8 -topk8 -nocrypt -in ca.key -outform DER -out ca.der")
    let certificate = try #require(try Certificate.all(pem: try folder.text("ca.pem")).first)
    return (certificate, try AsymmetricKey(pkcs8: SecretBytes(copying: try folder.bytes("ca.der"))))
  }

  private func signed(
    _ list: CRLBuilder, _ authority: (certificate: Certificate, key: AsymmetricKey),
    _ algorithm: SignatureAlgorithm? = nil
  ) throws -> [UInt8] {
    let usual = try #require(SignatureAlgorithm(for: authority.key.kind))
    return try list.sign(issuer: authority.certificate, key: authority.key, algorithm ?? usual)
  }

  @Test(arguments: [
    ("ec -pkeyopt ec_paramgen_curve:P-256", nil), ("ec -pkeyopt ec_paramgen_curve:P-384", nil), ("ed25519", nil),
    ("rsa:2048", nil), ("rsa:2048", SignatureAlgorithm.rsaPSS(.sha384)),
  ])
  func signsRevocationLists(_ key: String, _ algorithm: SignatureAlgorithm?) throws {
    let authority = try authority(key)
    var list = CRLBuilder(number: 300, thisUpdate: now, nextUpdate: now + .hours(72))
    #expect(try CRL(der: signed(list, authority, algorithm)).serialNumbers().isEmpty)
    for number in [[0xFF], [1, 0], Array(repeating: 0x7F, count: 20)] as [[UInt8]] {
      list.add(CRLBuilder.entry(SerialNumber(magnitude: number), at: now - .hours(1)))
    }
    let der = try signed(list, authority, algorithm)
    let read = try CRL(der: der)
    #expect(read.isSigned(by: authority.certificate))
    #expect(try read.serialNumbers().map(\.magnitude.count).sorted() == [1, 2, 20])
    #expect(read.issuer == authority.certificate.subject)
    #expect(read.nextUpdate == Timestamp(seconds: (now + .hours(72)).seconds))
    try folder.write("list.der", der)
    try folder.run(
      """
      openssl crl -inform DER -in list.der -CAfile ca.pem -noout -verify -text > text
      grep -A1 'X509v3 CRL Number' text | grep 300
      grep 'Serial Number: FF' text
      """)
  }

  @Test func signsDeltaLists() throws {
    let authority = try authority("ed25519")
    let list = CRLBuilder(number: 8, thisUpdate: now, nextUpdate: now + .hours(1), baseNumber: 5)
    try folder.write("list.der", try signed(list, authority))
    try folder.run(
      "openssl crl -inform DER -in list.der -noout -text | grep -A1 'Delta CRL Indicator: critical' | grep 5")
  }

  private func query(_ names: String..., options: String = "") throws -> OCSPQuery {
    let certificates = names.map { "-cert \($0).pem" }.joined(separator: " ")
    try folder.run("openssl ocsp \(options) -issuer ca.pem \(certificates) -reqout request.der")
    return try OCSPQuery(der: try folder.bytes("request.der"))
  }

  @Test(arguments: ["", "-sha256", "-sha512 -no_nonce"])
  func answersOCSPRequests(_ options: String) throws {
    let authority = try authority("ec -pkeyopt ec_paramgen_curve:P-256")
    try folder.issue("web", "/CN=web", by: "ca", serial: "255")
    try folder.issue("db", "/CN=db", by: "ca", serial: "256")
    let query = try query("web", "db", "ca", options: options)
    #expect(query.items.map(\.serial.description) == ["255", "256", "1"])
    #expect(query.items.allSatisfy { $0.isIssued(by: authority.certificate) })
    let other = try #require(try Certificate.all(pem: try folder.text("web.pem")).first)
    #expect(!query.items[0].isIssued(by: other))
    let statuses: [OCSPResponseBuilder.Status] = [.revoked(at: now), .good, .unknown]
    let der = try OCSPResponseBuilder.signed(
      Array(zip(query.items, statuses)).map { (item: $0.0, status: $0.1) }, at: now, lifetime: .hours(12),
      issuer: authority.certificate, key: authority.key, .ecdsa(.sha256))
    try folder.write("response.der", der)
    try folder.run(
      """
      openssl ocsp \(options) -respin response.der -issuer ca.pem -CAfile ca.pem -cert web.pem -cert db.pem -cert ca.pem \
      > state 2>&1
      grep 'Response verify OK' state
      grep 'web.pem: revoked' state
      grep 'db.pem: good' state
      grep 'ca.pem: unknown' state
      """)
    // Our own client asks with SHA-1.
    guard options.isEmpty else { return }
    #expect(try OCSPResponse(der: der, for: other, issuer: authority.certificate, at: now).status == .revoked)
  }

  @Test func answersWithErrors() throws {
    try folder.write("response.der", OCSPResponseBuilder.failure(.malformedRequest))
    try folder.run("openssl ocsp -respin response.der -noverify 2>&1 | grep 'malformedrequest (1)'")
  }

  /// Changes bytes of a valid request. Each result is refused or read, and never ends the process.
  @Test func survivesDamagedRequests() throws {
    _ = try authority("ed25519")
    _ = try query("ca")
    let request = try folder.bytes("request.der")
    let random = RandomSource.seeded(4)
    var refused = 0
    for _ in 0..<3000 {
      do throws(MalformedStructure) { _ = try OCSPQuery(der: request.damaged(random)) } catch { refused += 1 }
    }
    #expect(refused > 500)
    #expect(throws: MalformedStructure.self) { try OCSPQuery(der: request + [0]) }
    #expect(throws: MalformedStructure.self) { try OCSPQuery(der: []) }
  }
}
