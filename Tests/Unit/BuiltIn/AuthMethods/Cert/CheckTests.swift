import CertificateFixture
import EngineFixture
import JSONText
import Primitives
import Testing

@testable import CertMethod

struct CheckTests {
  private func check(_ cert: CertFixture, _ fields: JSONObject) throws -> StringMap<[String]> {
    try #require(try cert.mount.call(.update, "config/check", fields).findings)
  }

  @Test func aCertificateIsComparedWithRoles() throws {
    let cert = try CertFixture()
    try cert.folder.issue("web", "/O=Shop/CN=web", by: "ca")
    try cert.folder.authority("other", "/CN=Other CA")
    try cert.role("shop", "ca", ["allowed_common_names": "web*"])
    let pem = JSONValue.string(try cert.folder.text("web.pem"))
    var findings = try check(cert, ["role": "Shop", "certificate": pem])
    #expect(findings.values.allSatisfy { $0.first != "failed" })
    #expect(findings["authority"] == ["ok", "web, by Shop CA"])
    #expect(findings["allowed_common_names"] == ["ok", "web"])

    try cert.role("blog", "ca", ["allowed_organizations": "Blog", "token_bound_cidrs": "10.0.0.0/8"])
    findings = try check(cert, ["role": "blog", "certificate": pem, "address": "192.0.2.1"])
    #expect(findings["allowed_organizations"] == ["failed", "Shop"])
    #expect(findings["client address"] == ["failed", "192.0.2.1"])
    try cert.role("foreign", "other")
    findings = try check(cert, ["role": "foreign", "certificate": pem])
    #expect(findings["authority"] == ["failed", "certificate signed by unknown authority"])

    findings = try check(cert, ["certificate": pem])
    #expect(findings["role shop"] == ["ok", "accepts the certificate"])
    #expect(findings["role blog"] == ["skipped", "allowed_organizations: Shop"])
    #expect(findings["roles"]?.first == "ok")
  }

  @Test func theCertificateOfTheConnectionIsTheDefault() throws {
    let cert = try CertFixture()
    try cert.folder.issue("web", "/CN=web", by: "ca")
    try cert.role("shop")
    let response = try cert.mount.call(.update, "config/check", certificates: [try cert.der("web")])
    #expect(response.findings?["authority"]?.first == "ok")
    #expect(try cert.mount.call(.update, "config/check").error == "missing certificate")
    #expect(try cert.mount.call(.update, "config/check", ["certificate": "x"]).error == "failed to parse certificate")
  }
}
