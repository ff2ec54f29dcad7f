import Cryptography
import EngineAPI
import JSONText
import Primitives
import Testing
import X509

@testable import PKIEngine

private func selfSigned(_ name: String, _ key: AsymmetricKey) throws -> Certificate {
  let subject = DistinguishedName.der([[.init(type: DistinguishedName.AttributeType.commonName, value: name)]])
  let content = CertificateContent(
    serialNumber: SerialNumber(magnitude: [7]), issuer: subject, subject: subject,
    notBefore: Timestamp(seconds: 1_600_000_000), notAfter: .init(seconds: 1_900_000_000),
    publicKey: try key.subjectPublicKeyInfo(), extensions: [])
  return try Certificate(der: try content.signed(by: key, .ed25519))
}

@Test func theStoredRecordKeepsEverythingAboutAnIssuer() throws {
  let key = try AsymmetricKey.generate(.ed25519)
  var issuer = Issuer(id: "i1", certificate: try selfSigned("Shop", key))
  issuer.name = "shop"
  issuer.keyID = "k1"
  issuer.usage = [.crlSigning]
  issuer.leafNotAfter = .truncate
  issuer.revocationAlgorithm = .rsa(.sha384)
  issuer.manualChain = ["i1", "i2"]
  issuer.addresses = AuthorityAddresses(ocspServers: ["http://ocsp.example.com"])
  issuer.revoked = Timestamp(seconds: 1_700_000_000)
  var authorities = Authorities()
  authorities.issuers = [issuer]
  authorities.keys = [AuthorityKey(id: "k1", name: "first", publicKey: try key.subjectPublicKeyInfo())]
  authorities.defaultIssuer = "i1"
  authorities.defaultFollowsLatest = true

  let read = try Authorities(encoded: authorities.encoded)
  #expect(read.encoded == authorities.encoded)
  let found = try read.issuer("default")
  #expect(found.certificate.subject.commonName == "Shop")
  #expect(found.usage == [.crlSigning] && found.leafNotAfter == .truncate && found.manualChain == ["i1", "i2"])
  #expect(found.revocationAlgorithm == .rsa(.sha384) && found.revoked == issuer.revoked)
  #expect(found.addresses?.ocspServers == ["http://ocsp.example.com"])
  #expect(try read.key("first").id == "k1")
  #expect(throws: EngineError.self) { try read.issuer("shop", for: .issuingCertificates) }
}

/// Issuing stops before the issuer ends.
@Test func longLivedRolesMakeAnIssuerEndSooner() throws {
  let pki = MountedPKI()
  try pki.write("root/generate/internal", ["common_name": "Shop", "key_type": "ec", "ttl": "8760h"])
  func expiring() throws -> Int? { try pki.read("issuers/expiring")["issuers"]?.arrayValue?.count }
  // No role makes a young issuer expire soon.
  try pki.write("roles/web", ["max_ttl": "8760h"])
  #expect(try expiring() == 0)
  pki.step(.hours((365 - 100) * 24))
  #expect(try expiring() == 1)
  try pki.write("roles/web", ["max_ttl": "1656h"])
  #expect(try expiring() == 0)
  pki.step(.hours(2 * 24))
  #expect(try expiring() == 1)
}

@Test func issuersThatEndSoonAreReported() throws {
  let pki = MountedPKI()
  try pki.addIssuer("shop")
  #expect(try pki.read("issuers/expiring")["issuers"] == [])
  let end = try #require(try pki.method.authorities().issuers.first?.certificate.notAfter)
  let start = pki.now.withLock { $0 }
  pki.step(end - (start + .hours(29 * 24)))
  let found = try pki.read("issuers/expiring")["issuers"]?.arrayValue
  #expect(found?.map { $0["issuer_name"] } == ["shop"])
  #expect(found?.first?["expiration"]?.stringValue == end.rfc3339)
  // The log warns once a day.
  let now = pki.now.withLock { $0 }
  #expect(try pki.method.warnOfExpiringIssuers(now: now) == now + .hours(24))
  #expect(try pki.method.warnOfExpiringIssuers(now: now + .hours(1)) == now + .hours(24))
  pki.step(.hours(600 * 24))
  #expect(try pki.read("issuers/expiring")["issuers"]?.arrayValue == found)
}
