import CertificateFixture
import Primitives
import Testing

@testable import X509

@Suite struct RevocationTests {
  let folder: CertificateFolder

  init() throws {
    folder = CertificateFolder()
    try folder.authority("ca", "/CN=Shop CA")
    try folder.issue("web", "/CN=web", by: "ca", serial: "255")
    try folder.issue("db", "/CN=db", by: "ca", serial: "256")
  }

  private func certificate(_ name: String) throws -> Certificate {
    try #require(try Certificate.all(pem: try folder.text(name + ".pem")).first)
  }

  @Test func readsRevocationLists() throws {
    let pem = try folder.crl(of: "ca", revoking: ["web"])
    try folder.run("openssl crl -in list.pem -outform DER -out list.der")
    try folder.authority("other", "/CN=Other CA")
    try folder.issue("same", "/CN=same number", by: "other", serial: "255")
    for bytes in [Array(pem.utf8), try folder.bytes("list.der")] {
      let crl = try CRL(pemOrDER: bytes)
      #expect(crl.issuer.commonName == "Shop CA")
      #expect(try crl.serialNumbers().map(\.description) == ["255"])
      #expect(crl.thisUpdate == Timestamp(rfc3339: "2026-12-01T00:00:00Z"))
      #expect(crl.nextUpdate == Timestamp(rfc3339: "2027-02-01T00:00:00Z"))
      #expect(crl.revokes(try certificate("web")))
      #expect(!crl.revokes(try certificate("db")))
      #expect(!crl.revokes(try certificate("same")))
      #expect(crl.isSigned(by: try certificate("ca")))
      #expect(!crl.isSigned(by: try certificate("other")))
    }
    #expect(throws: MalformedStructure.self) { try CRL(pemOrDER: Array("no list".utf8)) }
    #expect(throws: MalformedStructure.self) { try CRL(pemOrDER: try folder.bytes("ca.pem")) }
  }

  /// The response of `openssl ocsp`, which marks web as revoked and knows db.
  private func response(for name: String, signer: String) throws -> [UInt8] {
    let request = try OCSPRequest(for: try certificate(name), issuer: try certificate("ca"))
    try folder.write("request.der", request.der)
    try folder.write(
      "ocsp-index",
      "R\t280101000000Z\t261201000000Z\tFF\tunknown\t/CN=web\nV\t280101000000Z\t\t0100\tunknown\t/CN=db\n")
    try folder.run(
      """
      openssl ocsp -index ocsp-index -CA ca.pem -rsigner \(signer).pem -rkey \(signer).key -reqin request.der \
      -respout response.der -ndays 1
      """)
    return try folder.bytes("response.der")
  }

  /// `openssl ocsp` dates its responses with the clock of the machine.
  private let now = WallClock.system.now()

  @Test func checksOCSPResponses() throws {
    let authority = try certificate("ca")
    for (name, status) in [("web", OCSPResponse.Status.revoked), ("db", .good)] {
      let der = try response(for: name, signer: "ca")
      let response = try OCSPResponse(der: der, for: try certificate(name), issuer: authority, at: now)
      #expect(response.status == status)
      #expect(throws: MalformedStructure("the OCSP response has expired")) {
        try OCSPResponse(der: der, for: try certificate(name), issuer: authority, at: now + .seconds(2 * 86_400))
      }
      #expect(throws: MalformedStructure("the OCSP response is not valid yet")) {
        try OCSPResponse(der: der, for: try certificate(name), issuer: authority, at: now - .seconds(86_400))
      }
      #expect(throws: MalformedStructure("the OCSP response is about another certificate")) {
        try OCSPResponse(der: der, for: authority, issuer: authority, at: now)
      }
      var changed = der
      // The signature covers this byte, but not the certificates at the end.
      changed[70] ^= 1
      #expect(throws: MalformedStructure.self) {
        try OCSPResponse(der: changed, for: try certificate(name), issuer: authority, at: now)
      }
    }
  }

  @Test func noDamagedOCSPResponseMakesARevokedCertificateGood() throws {
    let (web, authority) = (try certificate("web"), try certificate("ca"))
    let der = try response(for: "web", signer: "ca")
    let random = RandomSource.seeded(5)
    for _ in 0..<2000 {
      let response = try? OCSPResponse(der: der.damaged(random), for: web, issuer: authority, at: now)
      #expect(response == nil || response?.status == .revoked)
    }
  }

  @Test func acceptsOnlyAuthorisedOCSPResponders() throws {
    try folder.issue(
      "responder", "/CN=responder", by: "ca", ["extendedKeyUsage=OCSPSigning"])
    try folder.authority("other", "/CN=Other CA")
    let authority = try certificate("ca")
    let db = try certificate("db")
    #expect(
      try OCSPResponse(der: try response(for: "db", signer: "responder"), for: db, issuer: authority, at: now).status
        == .good)
    // Any client of the authority, and another authority.
    for signer in ["web", "other"] {
      let der = try response(for: "db", signer: signer)
      #expect(throws: MalformedStructure("the OCSP responder is not authorised by the issuer")) {
        try OCSPResponse(der: der, for: db, issuer: authority, at: now)
      }
    }
    let trusted = try OCSPResponse(
      der: try response(for: "db", signer: "other"), for: db, issuer: authority, responders: [try certificate("other")],
      at: now)
    #expect(trusted.status == .good)
  }
}
