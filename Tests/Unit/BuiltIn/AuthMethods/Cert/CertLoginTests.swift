import CertificateFixture
import EngineAPI
import EngineFixture
import JSONText
import Primitives
import Testing

@testable import CertMethod

struct CertLoginTests {
  @Test func aLoginHasThePropertiesOfItsRole() throws {
    let cert = try CertFixture()
    try cert.folder.issue("web", "/O=Shop/CN=web", by: "ca", ["1.2.3.4=ASN1:UTF8String:berlin"])
    #expect(
      try cert.role(
        "Shop", "ca", ["token_policies": "ops", "token_ttl": "10m", "allowed_metadata_extensions": "1.2.3.4"]
      )
      .status == 204)
    let grant = try #require(try cert.login("web").grant)
    #expect(grant.aliasName == "web")
    #expect(grant.displayName == "shop")
    #expect(grant.policies == ["ops"])
    #expect(grant.ttl == .minutes(10))
    #expect(grant.role == "shop")
    #expect(grant.metadata["cert_name"] == "shop")
    #expect(grant.metadata["serial_number"] == "4711")
    #expect(grant.metadata["1-2-3-4"] == "berlin")
    #expect(grant.aliasMetadata.isEmpty)
  }

  @Test func loginsNeedTLSAndACertificate() throws {
    let cert = try CertFixture()
    try cert.role("shop")
    #expect(try cert.mount.call(.update, "login") == refused("tls connection required"))
    #expect(try cert.login() == refused("client certificate must be supplied"))
    #expect(
      try cert.mount.call(.update, "login", certificates: [[1, 2, 3]]).error.hasPrefix(
        "failed to verify client's certificate: "))
  }

  @Test func boundAddressesLimitLogins() throws {
    let cert = try CertFixture()
    try cert.folder.issue("web", "/CN=web", by: "ca")
    try cert.role("shop", "ca", ["token_bound_cidrs": "10.0.0.0/8"])
    #expect(try cert.login("web", from: "192.0.2.1").status == 403)
    #expect(try cert.login("web", from: "10.1.1.1").grant != nil)
  }

  @Test func privateKeysAreNotStored() throws {
    let cert = try CertFixture()
    let text = try cert.folder.text("ca.pem") + (try cert.folder.text("ca.key"))
    #expect(
      try cert.mount.call(.update, "certs/shop", ["certificate": .string(text)])
        == TestResponse(status: 400, error: "failed to parse certificate"))
  }

  @Test(arguments: [
    ("*", "", true), ("a*", "a", true), ("a*c*e", "abcde", true), ("a*c*e", "abcd", false), ("*b", "ab", true),
    ("*b", "ba", false), ("a?", "ab", false), ("", "", true), ("", "a", false), ("a**", "a", true),
    ("*a*b", "aab", true),
    ("A", "a", false), ("*\u{F6}", "o\u{308}", false),
  ]) func onlyStarsAreWildcards(pattern: String, text: String, matches: Bool) {
    #expect(Glob.matches(pattern, text) == matches)
  }
}

/// The classes of published weaknesses; see Tests/System/security/weaknesses/README.md.
struct CertWeaknessTests {
  /// CVE-2024-2048: a certificate with the serial number of the trusted one.
  @Test func aPinnedCertificateIsNotMatchedBySerialNumber() throws {
    let cert = try CertFixture()
    try cert.folder.issue("till", "/CN=till", by: "ca", serial: "31")
    try cert.folder.issue("forged", "/CN=till", by: "ca", serial: "31")
    try cert.folder.issue("self", "/CN=till", serial: "31")
    try cert.role("till", "till")
    #expect(try cert.login("till").grant != nil)
    #expect(try cert.login("forged") == refused("certificate mismatch of a trusted leaf certificate"))
    #expect(try cert.login("self") == noMatch)
  }

  /// CVE-2025-6037: another name in a certificate for the trusted public key.
  @Test func aPinnedCertificateIsNotMatchedByItsKey() throws {
    let cert = try CertFixture()
    try cert.folder.issue("till", "/CN=till", serial: "31")
    try cert.folder.run(
      """
      openssl req -x509 -config till.cnf -key till.key -out admin.pem -subj /CN=admin -set_serial 31 \
      -not_before 20260101000000Z -not_after 20280101000000Z
      """)
    try cert.role("till", "till")
    #expect(try cert.login("till").grant != nil)
    #expect(try cert.login("admin").grant == nil)
  }

  /// CVE-2024-2048: a client's certificate is not an authority, whatever it signs.
  @Test func aPinnedCertificateIssuesNothing() throws {
    let cert = try CertFixture()
    try cert.folder.issue("till", "/CN=till", by: "ca")
    try cert.folder.issue("below", "/CN=till", by: "till")
    try cert.role("till", "till")
    #expect(try cert.login("below", "till") == noMatch)
    try cert.role("shop")
    #expect(try cert.login("below", "till").grant == nil)
  }

  /// CVE-2026-39388: a renewal with another certificate that the role also accepts.
  @Test func renewalsNeedTheSameKey() throws {
    let cert = try CertFixture()
    try cert.folder.issue("web", "/CN=web", by: "ca")
    try cert.folder.issue("db", "/CN=web", by: "ca")
    try cert.folder.run(
      """
      openssl req -x509 -config web.cnf -key web.key -CA ca.pem -CAkey ca.key -out new.pem -subj /CN=web \
      -not_before 20260101000000Z -not_after 20280101000000Z
      """)
    try cert.role("shop", "ca", ["token_period": "1h"])
    var login = try #require(try cert.login("web").grant)
    login.policies = ["default"]
    #expect(try cert.renew(login, with: "web").period == .hours(1))
    #expect(try cert.renew(login, with: "new").period == .hours(1))
    func missing(_ text: String) -> EngineError {
      var error = EngineError.failedLogin(text)
      error.code = .invalidRenewalRequest
      return error
    }
    let other = "client identity during renewal not matching client identity used during login"
    #expect(throws: EngineError.invalid(other)) { try cert.renew(login, with: "db") }
    #expect(throws: missing("tls connection required")) { try cert.mount.renew(login) }
    #expect(throws: missing("client certificate must be supplied")) {
      try cert.mount.renew(login, certificates: [])
    }
  }

  /// A subject key identifier is only text that the issuer writes.
  @Test func renewalsDoNotTrustKeyIdentifiers() throws {
    let cert = try CertFixture()
    let identifiers = ["subjectKeyIdentifier=01020304", "authorityKeyIdentifier=keyid"]
    try cert.folder.issue("web", "/CN=web", by: "ca", identifiers, identifiers: false)
    try cert.folder.issue("db", "/CN=web", by: "ca", identifiers, identifiers: false)
    try cert.role("shop")
    var login = try #require(try cert.login("web").grant)
    login.policies = ["default"]
    #expect(try cert.renew(login, with: "web") == login)
    #expect(throws: EngineError.self) { try cert.renew(login, with: "db") }
  }

  @Test func unknownCriticalExtensionsAreRefused() throws {
    let cert = try CertFixture()
    try cert.folder.issue("web", "/CN=web", by: "ca", ["1.2.3.4=critical,ASN1:UTF8String:a"])
    try cert.role("shop")
    #expect(try cert.login("web").error.hasPrefix("failed to verify client's certificate: "))
    try cert.role("web", "web")
    #expect(try cert.login("web").error.hasPrefix("failed to verify client's certificate: "))
  }

  @Test func aPinnedCertificateExpires() throws {
    let cert = try CertFixture()
    try cert.folder.issue("web", "/CN=web", by: "ca", until: "20261231000000Z")
    try cert.role("web", "web")
    #expect(try cert.login("web").error.hasPrefix("failed to verify client's certificate: "))
  }

  @Test func anEmptyDisplayNameMeansTheNameOfTheRole() throws {
    let cert = try CertFixture()
    try cert.folder.issue("web", "/CN=web", by: "ca")
    for (written, name) in [("", "shop"), ("own", "own"), ("", "shop")] {
      try cert.role("shop", "ca", ["display_name": .string(written)])
      #expect(try cert.mount.call(.read, "certs/shop").text("display_name") == name)
      #expect(try cert.login("web").grant?.displayName == name)
    }
  }
}
