import CertificateFixture
import Cryptography
import Primitives
import Testing

@testable import X509

@Suite struct CertificateTests {
  let folder: CertificateFolder

  init() throws { folder = CertificateFolder() }

  private func certificate(_ pem: String) throws -> Certificate { try #require(try Certificate.all(pem: pem).first) }

  @Test func readsFields() throws {
    try folder.authority("ca", "/O=Shop/CN=Shop CA")
    let authority = try certificate(try folder.text("ca.pem"))
    let web = try certificate(
      try folder.issue(
        "web", "/O=Shop/OU=Sales/OU=Web/CN=bücher", by: "ca", serial: "0x0102030405060708090a0b0c0d0e0f10",
        [
          "subjectAltName=DNS:a.example.com,DNS:b.example.com,email:a@example.com,URI:spiffe://shop/web,IP:10.0.0.1"
            + ",otherName:1.2.3.9;UTF8:web",
          "keyUsage=critical,digitalSignature", "extendedKeyUsage=clientAuth,serverAuth",
          "authorityInfoAccess=OCSP;URI:http://127.0.0.1:1/ocsp,caIssuers;URI:http://127.0.0.1:1/ca",
          "1.2.3.4=ASN1:UTF8String:berlin", "1.2.3.5=ASN1:INTEGER:7",
        ]))
    #expect(web.serialNumber.description == "1339673755198158349044581307228491536")
    #expect(web.subject.values(of: DistinguishedName.AttributeType.organizationalUnit) == ["Sales", "Web"])
    #expect(web.subject.commonName == "bücher")
    #expect(web.issuer == authority.subject)
    #expect(web.alternativeNames.dnsNames == ["a.example.com", "b.example.com"])
    #expect(web.alternativeNames.emailAddresses == ["a@example.com"])
    #expect(web.alternativeNames.uris == ["spiffe://shop/web"])
    #expect(web.alternativeNames.ipAddresses == [[10, 0, 0, 1]])
    #expect(web.alternativeNames.otherNames.map(\.type) == ["1.2.3.9"])
    #expect(web.alternativeNames.otherNames.map(\.value) == [[0x0C, 3] + Array("web".utf8)])
    #expect(web.keyUsage == .digitalSignature)
    #expect(web.extendedKeyUsage == [ExtendedKeyUsage.clientAuthentication, ExtendedKeyUsage.serverAuthentication])
    #expect(web.ocspServers == ["http://127.0.0.1:1/ocsp"])
    #expect(web.notBefore == Timestamp(rfc3339: "2026-01-01T00:00:00Z"))
    #expect(web.notAfter == Timestamp(rfc3339: "2099-12-31T00:00:00Z"))
    #expect(web.subjectKeyID.count == 20)
    #expect(web.authorityKeyID == authority.subjectKeyID)
    #expect(!web.isAuthority)
    #expect(authority.isAuthority)
    #expect(authority.keyUsage == [.certificateSigning, .crlSigning])
    #expect(web.extensions.first { $0.type == "1.2.3.4" }?.text == "berlin")
    #expect(web.extensions.first { $0.type == "1.2.3.5" }?.text == nil)
    #expect(web.extensions.first { $0.type == "1.2.3.5" }?.value == [2, 1, 7])
  }

  @Test func refusesBytesAfterTheCertificate() throws {
    let der = try certificate(try folder.issue("web", "/CN=web")).der
    #expect(throws: MalformedStructure.self) { try Certificate(der: der + [0]) }
    #expect(throws: MalformedStructure.self) { try Certificate(der: der.dropLast()) }
    #expect(throws: MalformedStructure.self) { try Certificate(der: []) }
  }

  /// Programs that read names as C strings see another name than those that do not.
  @Test func refusesZeroBytesInNames() throws {
    let der = try certificate(
      try folder.issue("web", "/CN=web", ["subjectAltName=DNS:shop.example.com.test"])
    ).der
    let name = Array("shop.example.com.test".utf8)
    let start = try #require(der.indices.first { der[$0...].starts(with: name) })
    var changed = der
    changed[start + 16] = 0
    #expect(throws: MalformedStructure("an alternative name contains invalid characters")) {
      try Certificate(der: changed)
    }
  }

  @Test func refusesRepeatedExtensions() throws {
    let der = try certificate(
      try folder.issue("web", "/CN=web", ["1.2.3.4=ASN1:UTF8String:a", "1.2.3.5=ASN1:UTF8String:a"])
    ).der
    let type: [UInt8] = [6, 3, 0x2A, 3, 5]
    let start = try #require(der.indices.first { der[$0...].starts(with: type) })
    var changed = der
    changed[start + 4] = 4
    #expect(throws: MalformedStructure("an extension occurs twice")) { try Certificate(der: changed) }
  }

  @Test func readsPEMWithSeveralCertificatesOnly() throws {
    let one = try folder.issue("one", "/CN=one")
    let two = try folder.issue("two", "/CN=two")
    #expect(try Certificate.all(pem: one + "\n" + two).map(\.subject.commonName) == ["one", "two"])
    #expect(throws: MalformedStructure.self) { try Certificate.all(pem: one + "text") }
    #expect(throws: MalformedStructure.self) { try Certificate.all(pem: one + (try folder.text("one.key"))) }
    #expect(try certificate(one).pem == one)
  }

  @Test(
    arguments: [
      ([], "0"), ([0, 7], "7"), ([1, 0], "256"), ([UInt8](repeating: 0xFF, count: 8), "18446744073709551615"),
    ] as [([UInt8], String)])
  func printsSerialNumbers(bytes: [UInt8], text: String) {
    #expect(SerialNumber(magnitude: bytes).description == text)
  }
}
