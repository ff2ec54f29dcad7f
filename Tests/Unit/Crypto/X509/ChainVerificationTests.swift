import CertificateFixture
import Primitives
import Testing

@testable import X509

@Suite struct ChainVerificationTests {
  let folder: CertificateFolder

  init() throws {
    folder = CertificateFolder()
    try folder.authority("ca", "/CN=Shop CA")
  }

  private func certificate(_ name: String) throws -> Certificate {
    try #require(try Certificate.all(pem: try folder.text(name + ".pem")).first)
  }

  private func verify(
    _ name: String, authorities: [String] = ["ca"], intermediates: [String] = [],
    at now: Timestamp = CertificateFolder.now
  ) throws -> [String] {
    try certificate(name).verify(
      authorities: try authorities.map(certificate), intermediates: try intermediates.map(certificate), at: now,
      purpose: ExtendedKeyUsage.clientAuthentication
    ).map(\.subject.commonName)
  }

  private func problem(
    _ name: String, authorities: [String] = ["ca"], intermediates: [String] = [],
    at now: Timestamp = CertificateFolder.now
  ) -> ChainError.Kind? {
    do { _ = try verify(name, authorities: authorities, intermediates: intermediates, at: now) } catch {
      return (error as? ChainError)?.kind
    }
    return nil
  }

  @Test func findsTheChain() throws {
    try folder.authority("stock", "/CN=Stock CA", by: "ca")
    try folder.issue("shelf", "/CN=shelf", by: "stock", ["extendedKeyUsage=clientAuth"])
    #expect(try verify("shelf", intermediates: ["stock"]) == ["shelf", "Stock CA", "Shop CA"])
    #expect(try verify("shelf", authorities: ["stock"]) == ["shelf", "Stock CA"])
    #expect(try verify("ca") == ["Shop CA"])
    #expect(problem("shelf") == .unknownAuthority)
  }

  @Test func refusesAnAuthorityWithTheSameNameAndAnotherKey() throws {
    for identifiers in [true, false] {
      try folder.issue(
        "other", "/CN=Shop CA", ["basicConstraints=critical,CA:true"], identifiers: identifiers)
      try folder.issue("web", "/CN=web", by: "other", identifiers: identifiers)
      #expect(problem("web") == .unknownAuthority)
      #expect(try verify("web", authorities: ["ca", "other"]) == ["web", "Shop CA"])
    }
  }

  @Test func refusesCertificatesOutsideOfTheirTime() throws {
    try folder.issue("web", "/CN=web", by: "ca", until: "20280101000000Z")
    #expect(problem("web", at: Timestamp(rfc3339: "2025-12-31T23:59:59Z")!) == .invalid)
    #expect(problem("web", at: Timestamp(rfc3339: "2028-01-01T00:00:01Z")!) == .invalid)
    #expect(problem("web") == nil)
  }

  @Test func refusesOtherPurposes() throws {
    try folder.issue("server", "/CN=server", by: "ca", ["extendedKeyUsage=serverAuth"])
    try folder.issue("any", "/CN=any", by: "ca", ["extendedKeyUsage=anyExtendedKeyUsage"])
    try folder.authority("servers", "/CN=Server CA", by: "ca", ["extendedKeyUsage=serverAuth"])
    try folder.issue("client", "/CN=client", by: "servers", ["extendedKeyUsage=clientAuth"])
    #expect(problem("server") == .invalid)
    #expect(problem("any") == nil)
    #expect(problem("client", intermediates: ["servers"]) == .invalid)
  }

  @Test func refusesUnknownCriticalExtensions() throws {
    try folder.issue("web", "/CN=web", by: "ca", ["1.2.3.4=critical,ASN1:UTF8String:a"])
    #expect(problem("web") == .invalid)
  }

  @Test func refusesIssuersThatAreNoAuthorities() throws {
    try folder.issue("leaf", "/CN=leaf", by: "ca", ["basicConstraints=critical,CA:false"])
    try folder.issue("silent", "/CN=silent", by: "ca")
    try folder.issue("web", "/CN=web", by: "leaf")
    try folder.issue("web2", "/CN=web2", by: "silent")
    #expect(problem("web", intermediates: ["leaf"]) != nil)
    #expect(problem("web2", intermediates: ["silent"]) != nil)
    #expect(problem("web", authorities: ["leaf"]) != nil)
    #expect(problem("web2", authorities: ["silent"]) != nil)
  }

  @Test func refusesLongerPathsThanAllowed() throws {
    try folder.authority("stock", "/CN=Stock CA", by: "ca")
    try folder.issue("short", "/CN=Short CA", by: "ca", ["basicConstraints=critical,CA:true,pathlen:0"])
    try folder.authority("below", "/CN=Below CA", by: "short")
    try folder.issue("web", "/CN=web", by: "below")
    #expect(problem("web", intermediates: ["below", "short"]) == .invalid)
  }

  @Test func refusesNamesOutsideOfConstraints() throws {
    try folder.authority(
      "shop", "/CN=Constrained CA", by: "ca", ["nameConstraints=critical,permitted;DNS:shop.example.com"])
    try folder.issue("in", "/CN=in", by: "shop", ["subjectAltName=DNS:a.shop.example.com"])
    try folder.issue("out", "/CN=out", by: "shop", ["subjectAltName=DNS:a.bank.example.com"])
    #expect(problem("in", intermediates: ["shop"]) == nil)
    #expect(problem("out", intermediates: ["shop"]) == .invalid)
  }

  @Test func refusesSignaturesWithSHA1() throws {
    try folder.issue("web", "/CN=web", by: "ca", options: "-sha1")
    #expect(problem("web") == .invalid)
  }
}
