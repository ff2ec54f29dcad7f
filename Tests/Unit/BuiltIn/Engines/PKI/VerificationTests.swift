import Cryptography
import EngineFixture
import JSONText
import Primitives
import Testing
import X509

@testable import PKIEngine

/// What the engine signs must verify against its issuer.
struct VerificationTests {
  private static let anyName: JSONObject = [
    "allow_any_name": true, "key_type": "ec", "ttl": "1h", "allowed_uri_sans": "*",
  ]

  private func limitedRoot() throws -> MountedPKI {
    let pki = MountedPKI()
    let root: JSONObject = [
      "common_name": "Limited Root", "key_type": "ec", "ttl": "800h", "permitted_dns_domains": "example.org",
      "excluded_dns_domains": "old.example.org", "permitted_ip_ranges": "10.0.0.0/8",
      "permitted_email_addresses": "example.org", "permitted_uri_domains": "example.org",
    ]
    _ = try pki.write("root/generate/internal", root).certificate()
    try pki.write("roles/web", Self.anyName)
    return pki
  }

  private func request(_ name: String, _ more: [CertificateExtension] = []) throws -> JSONValue {
    var names = AlternativeNames()
    names.dnsNames = [name]
    var subject = Subject()
    subject.commonName = name
    let der = try CertificateSigningRequest.signed(
      subject: subject.der, extensions: [.alternativeNames(names, isCritical: false)] + more,
      by: AsymmetricKey.generate(.ecdsa(.p256)), .ecdsa(.sha256))
    return .string(PEM.encode("CERTIFICATE REQUEST", der))
  }

  @Test(arguments: [
    ("common_name", "b.example.org", "a.example.com"), ("alt_names", "b.example.org", "a.old.example.org"),
    ("ip_sans", "10.0.0.1", "192.0.2.1"), ("alt_names", "a@example.org", "a@example.com"),
    ("uri_sans", "spiffe://example.org/a", "spiffe://example.com/a"),
  ])
  func namesMustSatisfyTheConstraints(field: String, inside: String, outside: String) throws {
    let pki = try limitedRoot()
    var fields: JSONObject = ["common_name": "a.example.org"]
    fields[field] = .string(inside)
    #expect(try pki.write("issue/web", fields).status == 200)
    let stored = try pki.storedKeys()
    fields[field] = .string(outside)
    let refusal = try pki.write("issue/web", fields)
    #expect(refusal.status == 400 && refusal.error.contains("name constraints"), "\(refusal.error)")
    #expect(try pki.storedKeys() == stored)
  }

  @Test func aWildcardMustNotCoverAnExcludedName() throws {
    let pki = try limitedRoot()
    #expect(try pki.write("issue/web", ["common_name": "*.new.example.org"]).status == 200)
    #expect(try pki.write("issue/web", ["common_name": "*.example.org"]).error.contains("covers old.example.org"))
  }

  @Test(arguments: [(253, 200), (254, 400)]) func aNameMustFitIntoDNS(length: Int, status: Int) throws {
    let labels = String(repeating: String(repeating: "a", count: 59) + ".", count: 3)
    let name = labels + String(repeating: "b", count: length - 192) + ".example.org"
    let fields: JSONObject = ["common_name": "a.example.org", "alt_names": .string(name)]
    #expect(try limitedRoot().write("issue/web", fields).status == status)
  }

  @Test(arguments: ["sign/web", "sign-verbatim", "root/sign-intermediate"])
  func requestsAreVerifiedToo(path: String) throws {
    let pki = try limitedRoot()
    #expect(try pki.write(path, ["csr": request("a.example.org"), "ttl": "1h"]).status == 200)
    #expect(try pki.write(path, ["csr": request("a.example.com"), "ttl": "1h"]).status == 400)
  }

  @Test func constraintsOfTheRootHoldBelowAnIntermediate() throws {
    let (root, pki) = (try limitedRoot(), MountedPKI())
    let csr = try pki.write("intermediate/generate/internal", ["common_name": "Shop Issuing", "key_type": "ec"])
    let signed = try root.write("root/sign-intermediate", ["csr": .string(csr.text("csr")), "ttl": "100h"])
    let chain = signed.text("certificate") + "\n" + signed.text("issuing_ca")
    #expect(try pki.write("intermediate/set-signed", ["certificate": .string(chain)]).status == 200)
    try pki.write("roles/web", Self.anyName)
    #expect(try pki.write("issue/web", ["common_name": "a.example.org"]).status == 200)
    #expect(try pki.write("issue/web", ["common_name": "a.example.com"]).status == 400)
  }

  @Test func issuersThatClientsRefuseSignNothing() throws {
    let unknown = CertificateExtension(type: "1.2.3.4", isCritical: true, value: [5, 0])
    let cases: [(CertificateExtension, Int)] = [
      (.keyUsage(.certificateSigning), 200), (.keyUsage(.crlSigning), 400), (unknown, 400),
    ]
    for (limit, status) in cases {
      let pki = MountedPKI()
      try pki.addIssuer("shop", extensions: [limit])
      try pki.write("roles/web", Self.anyName)
      #expect(try pki.write("issue/web", ["common_name": "a.example.org"]).status == status)
    }
    let pki = try MountedPKI.withRole()
    #expect(try pki.write("sign-verbatim", ["csr": request("a.example.com", [unknown]), "ttl": "1h"]).status == 400)
  }

  @Test(arguments: ["PKCS7", "CERTIFICATE"]) func chainsInPKCS7AreImported(label: String) throws {
    let roots = try [limitedRoot(), MountedPKI.withRole()].map { try $0.read("cert/ca").certificate() }
    func message(_ certificates: [Certificate]) throws -> JSONValue {
      let data = try #require(DER.objectIdentifier("1.2.840.113549.1.7.1"))
      let signedData = try #require(DER.objectIdentifier("1.2.840.113549.1.7.2"))
      let list = DER.implicit(0, certificates.flatMap(\.der), isConstructed: true)
      let content = DER.sequence(DER.integer(1), DER.set(of: []), DER.sequence(data), list, DER.set(of: []))
      return .string(PEM.encode(label, DER.sequence(signedData, DER.explicit(0, content))))
    }
    let pki = MountedPKI()
    #expect(try pki.write("intermediate/set-signed", ["certificate": message([])]).error.contains("PKCS #7"))
    #expect(try pki.write("intermediate/set-signed", ["certificate": message(roots)]).status == 200)
    #expect(try Set(pki.method.authorities().issuers.map(\.certificate)) == Set(roots))
  }

  @Test func otherBlocksAreNotCalledPrivateKeys() throws {
    let text = PEM.encode("X509 CRL", [UInt8](repeating: 0, count: 64))
    #expect(
      try MountedPKI().write("intermediate/set-signed", ["certificate": .string(text)]).error.hasSuffix("X509 CRL"))
  }

  @Test func anUnknownIssuerIsTheClientsMistake() throws {
    let (pki, id) = (try MountedPKI.withRole(), "11111111-2222-3333-4444-555555555555")
    for path in ["absent/json", "absent/der", "absent/pem", id + "/json"] {
      #expect(try pki.read("issuer/" + path).status == 400)
    }
    // Terraform's provider waits for this status.
    #expect(try pki.read("issuer/\(id)/pem").status == 500)
  }
}
