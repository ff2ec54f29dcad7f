import CertificateFixture
import Cryptography
import Primitives
import Testing
import X509

private func name(_ text: String) -> [UInt8] {
  DistinguishedName.der([[.init(type: DistinguishedName.AttributeType.commonName, value: text)]])
}

private func content(
  for key: AsymmetricKey, _ subject: String = "web", extensions: [CertificateExtension] = []
) throws -> CertificateContent {
  CertificateContent(
    serialNumber: SerialNumber(magnitude: [0x80, 1]), issuer: name("root"), subject: name(subject),
    notBefore: Timestamp(rfc3339: "2026-01-01T00:00:00Z")!, notAfter: DateTime(rfc3339: "2051-02-03T04:05:06Z")!,
    publicKey: try key.subjectPublicKeyInfo(), extensions: extensions)
}

@Test(arguments: [
  AsymmetricKey.Kind.rsa(bits: 2048), .ecdsa(.p224), .ecdsa(.p256), .ecdsa(.p384), .ecdsa(.p521), .ed25519,
])
func theLibraryVerifiesSignatures(_ kind: AsymmetricKey.Kind) throws {
  let key = try AsymmetricKey.generate(kind)
  for usesPSS in [false, true] {
    let algorithm = try #require(SignatureAlgorithm(for: kind, usesPSS: usesPSS))
    let certificate = try Certificate(der: try content(for: key).signed(by: key, algorithm))
    #expect(certificate.hasSignature(of: certificate))
    let request = try CertificateSigningRequest.signed(subject: name("web"), extensions: [], by: key, algorithm)
    #expect(try CertificateSigningRequest(der: request).hasValidSignature)
  }
}

@Test func extensionsAreReadAsTheyWereWritten() throws {
  let key = try AsymmetricKey.generate(.ed25519)
  var names = AlternativeNames()
  names.dnsNames = ["a.example.com", "*.b.example.com"]
  names.emailAddresses = ["ops@example.com"]
  names.uris = ["spiffe://example.com/a"]
  names.ipAddresses = [[10, 0, 0, 7], [UInt8](repeating: 1, count: 16)]
  names.otherNames = [.init(type: "1.2.3.4", value: DER.value(.utf8String, Array("ä".utf8)))]
  let usage: KeyUsage = [.digitalSignature, .keyAgreement, .decipherOnly]
  let certificate = try Certificate(
    der: try content(
      for: key,
      extensions: [
        .keyUsage(usage), .extendedKeyUsage([ExtendedKeyUsage.serverAuthentication, "1.2.3"]),
        .basicConstraints(isAuthority: true, pathLength: 3), .subjectKeyID([1, 2]), .authorityKeyID([3, 4]),
        .alternativeNames(names, isCritical: false),
        .authorityInfoAccess(ocspServers: ["http://ocsp.example.com"], issuers: ["http://ca.example.com"]),
      ]
    ).signed(by: key, .ed25519))
  #expect(certificate.alternativeNames == names && certificate.keyUsage == usage)
  #expect(certificate.extendedKeyUsage == [ExtendedKeyUsage.serverAuthentication, "1.2.3"])
  #expect(certificate.isAuthority && certificate.pathLength == 3)
  #expect(certificate.subjectKeyID == [1, 2] && certificate.authorityKeyID == [3, 4])
  #expect(certificate.ocspServers == ["http://ocsp.example.com"])
  #expect(certificate.serialNumber.colonHex == "80:01" && certificate.subject.commonName == "web")
  #expect(certificate.notAfter == Timestamp(rfc3339: "2051-02-03T04:05:06Z"))
}

/// The command shows what other programs see.
@Test func opensslPrintsThePartsOfACertificate() throws {
  let key = try AsymmetricKey.generate(.ecdsa(.p256))
  var constraints = NameConstraints()
  constraints.permitted.dnsDomains = ["example.com"]
  constraints.excluded.ipRanges = [[10, 0, 0, 0, 255, 0, 0, 0]]
  let der = try content(
    for: key, "a,b=*",
    extensions: [
      .crlDistributionPoints(["http://a/crl", "http://b/crl"]), .freshestCRL(["http://a/delta"]),
      .policies([CertificatePolicy(id: "1.2.3", statementURL: "https://a/cps", notice: "Internal")]),
      try #require(constraints.certificateExtension),
    ]
  ).signed(by: key, .ecdsa(.sha256))
  let folder = CertificateFolder()
  try folder.write("c.pem", PEM.encode("CERTIFICATE", der))
  try folder.run("openssl x509 -in c.pem -noout -text -nameopt RFC2253 > text")
  let text = try folder.text("text")
  let expected = [
    "Subject: CN=a\\,b=*", "URI:http://a/crl", "URI:http://b/crl", "X509v3 Freshest CRL", "URI:http://a/delta",
    "CPS: https://a/cps", "Explicit Text: Internal", "DNS:example.com", "IP:10.0.0.0/255.0.0.0",
    "X509v3 Name Constraints: critical", "Not After : Feb  3 04:05:06 2051 GMT",
  ]
  for part in expected { #expect(text.contains(part), "\(part)\n\(text)") }
}

@Test func numbersAndIdentifiersHaveTheirShortestForm() {
  #expect(
    DER.integer(0) == [2, 1, 0] && DER.integer(0x80) == [2, 2, 0, 0x80] && DER.integer([0, 0, 5]) == [2, 1, 5])
  #expect(DER.objectIdentifier("1.2.840.113549") == [6, 6, 0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D])
  #expect(DER.objectIdentifier("2.999") == [6, 2, 0x88, 0x37])
  #expect(DER.objectIdentifier("0.0.0.127.128.16384") == [6, 8, 0, 0, 0x7F, 0x81, 0, 0x81, 0x80, 0])
  #expect(DER.objectIdentifier("2.72057594037927935") == [6, 9, 0x81, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x4F])
  #expect(DER.flags([0, 5]) == [3, 2, 2, 0x84] && DER.flags([]) == [3, 1, 0])
  for text in ["", "1", "1.", "3.1", "1.40", "1.2.a", "1.2.-3", "1..2", "1.02", "1.99999999999999999999"] {
    #expect(DER.objectIdentifier(text) == nil, "\(text)")
  }
}

@Test(arguments: [(AsymmetricKey.Kind.ed25519, 32), (.ecdsa(.p256), 65), (.rsa(bits: 2048), 270)])
func theKeyIdentifierIsTheHashOfTheKeysBits(_ kind: AsymmetricKey.Kind, byteCount: Int) throws {
  let publicKey = try AsymmetricKey.generate(kind).subjectPublicKeyInfo()
  #expect(Certificate.keyID(ofPublicKey: publicKey) == HashFunction.sha1.digest(of: Array(publicKey.suffix(byteCount))))
  for malformed in [[], Array(publicKey.dropLast()), DER.sequence(), DER.sequence(DER.integer(1), DER.integer(2))] {
    #expect(Certificate.keyID(ofPublicKey: malformed).isEmpty)
  }
}

@Test func serialNumbersAreReadInSeveralNotations() {
  let number = SerialNumber(magnitude: [0x4A, 0x0B])
  for text in ["4a:0b", "4A-0B", "4a0b", "00:4a:0b"] { #expect(SerialNumber(hex: text) == number, "\(text)") }
  for text in ["", "4a:", "4a:b", "junk", "4a 0b", ":"] { #expect(SerialNumber(hex: text) == nil, "\(text)") }
  #expect(number.colonHex == "4a:0b" && number.hyphenHex == "4a-0b")
}
