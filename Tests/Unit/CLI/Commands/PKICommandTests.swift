import Cryptography
import JSONText
import Primitives
import Testing
import X509

/// A certificate with its key, and the server's response about it.
private struct Authority {
  let key: AsymmetricKey
  let certificate: Certificate
  var chain: [Certificate]

  init(_ name: String, by issuer: Authority? = nil) throws {
    key = try AsymmetricKey.generate(.ed25519)
    let publicKey = try key.subjectPublicKeyInfo()
    let subject = DistinguishedName.der([[.init(type: DistinguishedName.AttributeType.commonName, value: name)]])
    let ownID = Certificate.keyID(ofPublicKey: publicKey)
    let content = CertificateContent(
      serialNumber: SerialNumber(magnitude: [7]), issuer: issuer?.certificate.subject.der ?? subject, subject: subject,
      notBefore: Timestamp(rfc3339: "2020-01-01T00:00:00Z")!, notAfter: DateTime(rfc3339: "2060-01-01T00:00:00Z")!,
      publicKey: publicKey,
      extensions: [
        .keyUsage([.certificateSigning]), .basicConstraints(isAuthority: true), .subjectKeyID(ownID),
        .authorityKeyID(issuer?.certificate.subjectKeyID ?? ownID),
      ])
    certificate = try Certificate(der: try content.signed(by: issuer?.key ?? key, .ed25519))
    chain = [certificate] + (issuer?.chain ?? [])
  }

  var response: String {
    let data: JSONObject = [
      "certificate": .string(certificate.pem), "ca_chain": .strings(chain.map(\.pem)), "issuer_name": "x",
    ]
    let envelope: JSONObject = ["request_id": "r", "data": .object(data)]
    return String(decoding: JSONText(envelope).bytes, as: UTF8.self)
  }
}

@Suite struct PKICommandTests {
  let fixture = CommandFixture()

  @Test func comparesTwoIssuers() throws {
    let root = try Authority("Root")
    let below = try Authority("Below", by: root)
    fixture.on("GET /v1/pki/issuer/a", 200, root.response).on("GET /v1/team/issuer/b", 200, below.response)
    #expect(fixture.run("pki", "verify-sign", "-format=json", "pki/issuer/a", "team/issuer/b") == 0)
    #expect(fixture.output.contains(#""signature_match": true"#) && !fixture.output.contains("false"))

    fixture.on("GET /v1/team/issuer/b", 200, below.response).on("GET /v1/pki/issuer/a", 200, root.response)
    #expect(fixture.run("pki", "verify-sign", "team/issuer/b", "pki/issuer/a") == 0)
    #expect(fixture.output.contains("key_id_match") && !fixture.output.contains("true"))
  }

  @Test func createsAnIntermediateInAnotherMount() throws {
    let root = try Authority("Root")
    let below = try Authority("Below", by: root)
    let certificate = String(decoding: JSONText(.string(below.certificate.pem)).bytes, as: UTF8.self)
    fixture.on("GET /v1/pki/issuer/a", 200, root.response)
      .on("GET /v1/team/config/issuers", 200, #"{"request_id":"r","data":{"default":""}}"#)
      .on("PUT /v1/team/intermediate/generate/internal", 200, #"{"request_id":"r","data":{"csr":"CSR"}}"#)
      .on("PUT /v1/pki/issuer/a/sign-intermediate", 200, #"{"request_id":"r","data":{"certificate":\#(certificate)}}"#)
      .on("PUT /v1/team/issuers/import/cert", 200, #"{"request_id":"r","data":{}}"#)
      .on("GET /v1/team/issuers?list=true", 200, #"{"request_id":"r","data":{"keys":["i1"]}}"#)
      .on("GET /v1/team/issuer/i1", 200, below.response).on("PATCH /v1/team/issuer/i1", 200, below.response)
      .on("GET /v1/team/issuer/i1", 200, below.response)
    let status = fixture.run("pki", "issue", "-issuer_name=next", "pki/issuer/a", "team", "common_name=Below", "ttl=1h")
    #expect(status == 0, "\(fixture.errors)")
    #expect(fixture.body(2).contains(#""common_name":"Below""#) && fixture.body(3).contains(#""csr":"CSR""#))
    #expect(fixture.body(7) == #"{"issuer_name":"next"}"#)
  }

  @Test func healthCheckEndsWithTheWorstResult() throws {
    let configuration = #"{"complete_chain":{"enabled":true}}"#
    func check(_ authority: Authority) -> Int32 {
      fixture.files["c.json"] = Array(configuration.utf8)
      fixture.on("GET /v1/pki/config/issuers", 200, #"{"request_id":"r","data":{"default":"i1"}}"#)
        .on("GET /v1/pki/issuers?list=true", 200, #"{"request_id":"r","data":{"keys":["i1"]}}"#)
        .on("GET /v1/pki/issuers?list=true", 200, #"{"request_id":"r","data":{"keys":["i1"]}}"#)
        .on("GET /v1/pki/issuer/i1", 200, authority.response)
      return fixture.run("pki", "health-check", "-default-disabled", "-health-config=c.json", "pki")
    }
    let root = try Authority("Root")
    #expect(check(root) == 0)
    var below = try Authority("Below", by: root)
    below.chain = [below.certificate]
    #expect(check(below) == 3)
    #expect(fixture.run("pki", "health-check") == 1)
  }

  @Test func healthCheckFindsPoliciesThatAllowSigningAnything() throws {
    let response = try Authority("Root").response
    func list(_ names: String) -> String { #"{"request_id":"r","data":{"keys":[\#(names)]}}"# }
    func policy(_ path: String, _ capability: String) -> String {
      let text = #"path \"\#(path)\" { capabilities = [\"\#(capability)\"] }"#
      return #"{"request_id":"r","data":{"policy":"\#(text)"}}"#
    }
    func begin() -> CommandFixture {
      fixture.responses = []
      fixture.files["c.json"] = Array(#"{"policy_allows_sign_verbatim":{"enabled":true}}"#.utf8)
      return fixture.on("GET /v1/pki/config/issuers", 200, #"{"request_id":"r","data":{"default":"i1"}}"#)
        .on("GET /v1/pki/issuers?list=true", 200, list(#""i1""#))
    }
    func check() -> Int32 {
      fixture.run("pki", "health-check", "-default-disabled", "-health-config=c.json", "pki")
    }
    begin().on("GET /v1/sys/policies/acl?list=true", 200, list(#""issuer","other","reader","role","root","web""#))
      .on("GET /v1/sys/policies/acl/issuer", 200, policy("pki/issuer/+/sign-verbatim", "update"))
      .on("GET /v1/sys/policies/acl/other", 200, policy("pki2/*", "update"))
      .on("GET /v1/sys/policies/acl/reader", 200, policy("pki/*", "read"))
      .on("GET /v1/sys/policies/acl/role", 200, policy("pki/sign-verbatim/web", "update"))
      .on("GET /v1/sys/policies/acl/web", 200, policy("pki/sign/web", "update"))
      .on("GET /v1/pki/issuers?list=true", 200, list(#""i1""#)).on("GET /v1/pki/issuer/i1", 200, response)
      .on("GET /v1/pki/roles?list=true", 200, list(#""web""#))
    #expect(check() == 3)
    let names = ["issuer", "other", "reader", "role", "web"].filter {
      fixture.output.contains("The policy \($0) allows")
    }
    #expect(names == ["issuer", "role"])

    begin().on("GET /v1/sys/policies/acl?list=true", 403, #"{"errors":["permission denied"]}"#)
    #expect(check() == 0)
  }
}
