import Cryptography
import EngineFixture
import JSONText
import Primitives
import SampleFixture
import Testing
import X509

@testable import PKIEngine

extension TestResponse {
  /// The certificate in the response.
  func certificate() throws -> Certificate {
    #expect(status == 200, "\(error)")
    return try #require(try Certificate.all(pem: text("certificate")).first)
  }
}

extension MountedPKI {
  /// A mount with a root and a role for names below example.com.
  static func withRole(_ fields: JSONObject = [:]) throws -> MountedPKI {
    let pki = MountedPKI()
    let root = try pki.write("root/generate/internal", ["common_name": "Shop Root", "key_type": "ec", "ttl": "8760h"])
    #expect(root.status == 200, "\(root.error)")
    var role: JSONObject = ["key_type": "ec", "allowed_domains": "example.com", "allow_subdomains": true, "ttl": "1h"]
    for member in fields.members { role[member.name] = member.value }
    if role["allow_any_name"] == true { role["allowed_domains"] = "" }
    let response = try pki.write("roles/web", role)
    #expect(response.status == 200, "\(response.error)")
    return pki
  }
}

@Test func aRoleIssuesACertificateThatItsRootVerifies() throws {
  let pki = try MountedPKI.withRole(["organization": "Example, Ltd"])
  let response = try pki.write("issue/web", ["common_name": "a.example.com", "ip_sans": "10.0.0.7"])
  let leaf = try response.certificate()
  let root = try pki.read("cert/ca").certificate()
  #expect(leaf.subject.commonName == "a.example.com" && leaf.alternativeNames.dnsNames == ["a.example.com"])
  #expect(leaf.alternativeNames.ipAddresses == [[10, 0, 0, 7]] && !leaf.isAuthority)
  #expect(leaf.authorityKeyID == root.subjectKeyID && !root.subjectKeyID.isEmpty)
  let chain = try leaf.verify(
    authorities: [root], intermediates: [], at: pki.now.withLock { $0 },
    purpose: ExtendedKeyUsage.serverAuthentication)
  #expect(chain.count == 2)
  #expect(try pki.read("cert/" + response.text("serial_number")).certificate() == leaf)
  let key = try AsymmetricKey(pem: .init(copying: Array(response.text("private_key").utf8)))
  #expect(try key.subjectPublicKeyInfo() == leaf.publicKey)
}

@Test func aCommaInANameDoesNotBeginAnotherOne() throws {
  let pki = try MountedPKI.withRole(["allow_any_name": true, "enforce_hostnames": false])
  let leaf = try pki.write("issue/web", ["common_name": "a.example.com,DNS:admin.example.com"]).certificate()
  #expect(leaf.subject.commonName == "a.example.com,DNS:admin.example.com")
  #expect(leaf.alternativeNames.dnsNames.isEmpty)
}

@Test func controlCharactersAreRefused() throws {
  let pki = try MountedPKI.withRole([
    "allow_any_name": true, "enforce_hostnames": false, "cn_validations": "disabled", "allowed_user_ids": "*",
  ])
  for fields: JSONObject in [
    ["common_name": "a.example.com\0.b"], ["common_name": "a\nb@example.com"], ["common_name": "ö@example.com"],
    ["common_name": "a.example.com", "user_ids": "a\u{7F}"],
  ] { #expect(try pki.write("issue/web", fields).status == 400, "\(fields)") }
}

@Test func aMalformedExtensionIsNotCopied() throws {
  let pki = try MountedPKI.withRole()
  let key = try AsymmetricKey.generate(.ed25519)
  func sign(_ type: String, _ value: [UInt8]) throws -> TestResponse {
    let request = try CertificateSigningRequest.signed(
      subject: DER.sequence(), extensions: [.init(type: type, value: value)], by: key, .ed25519)
    return try pki.write(
      "sign-verbatim", ["csr": .string(PEM.encode("CERTIFICATE REQUEST", request)), "ttl": "1h"])
  }
  #expect(try sign("2.5.29.37", [1, 2, 3]).status == 400)
  #expect(try sign("2.5.29.19", DER.sequence(DER.boolean(true))).status == 400)
  #expect(try sign("1.2.3.4", [1, 2, 3]).certificate().extensions.contains { $0.type == "1.2.3.4" })
}

@Test func templatesTakeOnlyLiteralValuesOfTheCaller() throws {
  let pki = try MountedPKI.withRole([
    "allowed_domains": "{{identity.entity.metadata.zone}}", "allowed_domains_template": true,
    "allow_glob_domains": true,
  ])
  func issue(_ name: String, zone: String) throws -> Int {
    try pki.call(.update, "issue/web", ["common_name": .string(name)]) { selector in
      selector == "identity.entity.metadata.zone" ? zone : nil
    }.status
  }
  #expect(try issue("x.a.example.com", zone: "a.example.com") == 200)
  #expect(try issue("x.b.example.com", zone: "a.example.com") == 400)
  #expect(try issue("x.b.example.com", zone: "*.example.com") == 400)
}

@Test func anIntermediateHasTheWholeChain() throws {
  let root = try MountedPKI.withRole()
  let team = MountedPKI()
  let request = try team.write("intermediate/generate/internal", ["common_name": "Team", "key_type": "ed25519"])
  let signed = try root.write("root/sign-intermediate", ["csr": .string(request.text("csr")), "ttl": "4000h"])
  let authority = try signed.certificate()
  #expect(authority.isAuthority && authority.subject.commonName == "Team")
  let bundle = signed.text("certificate") + "\n" + signed.text("issuing_ca")
  #expect(try team.write("intermediate/set-signed", ["certificate": .string(bundle)]).status == 200)
  #expect(try team.write("roles/web", ["allow_any_name": true, "key_type": "ec", "ttl": "1h"]).status == 200)
  let leaf = try team.write("issue/web", ["common_name": "a.example.com"])
  #expect(leaf["ca_chain"]?.arrayValue?.count == 2)
  let chain = try leaf.certificate().verify(
    authorities: [try root.read("cert/ca").certificate()], intermediates: [authority],
    at: root.now.withLock { $0 }, purpose: ExtendedKeyUsage.serverAuthentication)
  #expect(chain.count == 3)
}

@Test func requestsCannotReplaceNameConstraints() throws {
  let root = try MountedPKI.withRole()
  func constraints(_ domain: String) -> CertificateExtension? {
    var constraints = NameConstraints()
    constraints.permitted.dnsDomains = [domain]
    return constraints.certificateExtension
  }
  let subject = DistinguishedName.der([[.init(type: DistinguishedName.AttributeType.commonName, value: "Team")]])
  let request = try CertificateSigningRequest.signed(
    subject: subject, extensions: [constraints("example.org")].compactMap(\.self),
    by: try AsymmetricKey.generate(.ecdsa(.p256)), .ecdsa(.sha256))
  var fields: JSONObject = [
    "csr": .string(PEM.encode("CERTIFICATE REQUEST", request)), "use_csr_values": true, "ttl": "1h",
  ]
  func signed() throws -> [[UInt8]] {
    try root.write("root/sign-intermediate", fields).certificate().extensions
      .filter { $0.type == CertificateExtension.TypeID.nameConstraints }.map(\.value)
  }
  #expect(try signed() == [constraints("example.org")].compactMap { $0?.value })
  fields["permitted_dns_domains"] = "example.com"
  #expect(try signed() == [constraints("example.com")].compactMap { $0?.value })
}

@Test func malformedRequestsAreRefused() throws {
  let pki = try MountedPKI.withRole(["key_type": "any", "allow_any_name": true])
  let team = MountedPKI()
  let text = try team.write("intermediate/generate/internal", ["common_name": "a.example.com", "key_type": "ec"])
  let der = try #require(PEM.first(in: text.text("csr"))).bytes
  #expect(try pki.write("sign/web", ["csr": .string(PEM.encode("CERTIFICATE REQUEST", der))]).status == 200)
  let random = RandomSource.seeded(3)
  for _ in sampled(0..<2000) {
    var bytes = der
    for _ in 0...random.below(3) { bytes[Int(random.below(UInt64(bytes.count)))] = random.bytes(1)[0] }
    if bytes == der { continue }
    let response = try pki.write("sign/web", ["csr": .string(PEM.encode("CERTIFICATE REQUEST", bytes))])
    #expect(response.status == 400, "\(bytes)")
  }
}

@Test(arguments: [
  ("config/crl", "expiry", "1h", "72h"), ("config/crl", "ocsp_expiry", "1h", ""),
  ("config/crl", "auto_rebuild_grace_period", "1h", ""), ("config/crl", "delta_rebuild_interval", "1h", ""),
  ("config/auto-tidy", "pause_duration", "1s", "0s"), ("roles/web", "serial_number_source", "json", ""),
])
func emptySettingsAreReadAsFromVault(path: String, field: String, before: String, after: String) throws {
  let pki = MountedPKI()
  for text in [before, ""] { #expect(try pki.write(path, JSONObject([(field, .string(text))])).status == 200) }
  #expect(try pki.read(path)[field] == .string(after))
}
