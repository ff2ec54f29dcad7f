import CertificateFixture
import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import CertMethod

struct CertRevocationTests {
  /// Responds with what is in the box, or with status 404 if it is empty.
  private static func server(_ body: Locked<[UInt8]>) -> ScriptedHTTPClient {
    ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in
      let body = body.withLock { $0 }
      return OutboundResponse(status: body.isEmpty ? 404 : 200, body: body)
    }
  }

  private let url: JSONObject = ["url": "http://crl.example/shop"]

  @Test func listsAreFetchedAgain() throws {
    let body = Locked<[UInt8]>([])
    let cert = try CertFixture(http: Self.server(body))
    try cert.folder.issue("web", "/CN=web", by: "ca", serial: "255")
    try cert.role("shop")
    #expect(
      try cert.mount.call(.update, "crls/shop", url).error
        == "unexpected response code 404 fetching CRL from http://crl.example/shop")
    let empty = Array(try cert.folder.crl(of: "ca", revoking: []).utf8)
    body.withLock { $0 = empty }
    #expect(try cert.mount.call(.update, "crls/shop", url).status == 204)
    #expect(try cert.login("web").grant != nil)

    let full = Array(try cert.folder.crl(of: "ca", revoking: ["web"]).utf8)
    body.withLock { $0 = full }
    var now = CertificateFolder.now
    #expect(try cert.mount.method.work(now: now) == now + .hours(1))
    #expect(try cert.login("web").grant != nil)
    now = now + .hours(1)
    #expect(try cert.mount.method.work(now: now) == now + .hours(1))
    #expect(try cert.login("web") == noMatch)

    // A CRL that was fetched in the future is fetched again.
    #expect(try cert.mount.method.work(now: now - .minutes(30)) == now + .minutes(30))

    // The old CRL counts until there is a new one.
    body.withLock { $0 = [] }
    now = now + .hours(1)
    #expect(try cert.mount.method.work(now: now) == now + .seconds(300))
    #expect(try cert.login("web") == noMatch)
  }

  @Test func fetchedListsNeedTheSignatureOfTheirIssuer() throws {
    let body = Locked<[UInt8]>([])
    let cert = try CertFixture(http: Self.server(body))
    try cert.role("shop")
    try cert.folder.authority("other", "/CN=Shop CA")
    let forged = Array(try cert.folder.crl(of: "other", revoking: []).utf8)
    body.withLock { $0 = forged }
    #expect(
      try cert.mount.call(.update, "crls/shop", url).error
        == "the CRL is not signed by its issuer")
  }

  @Test(arguments: ["stock", "ca"]) func noOtherListLiftsARevocation(trusted: String) throws {
    let body = Locked<[UInt8]>([])
    let cert = try CertFixture(http: Self.server(body))
    try cert.folder.authority("stock", "/CN=Stock CA", by: "ca")
    try cert.folder.authority("forger", "/CN=Stock CA")
    try cert.folder.issue("web", "/CN=web", by: "stock", serial: "255")
    try cert.folder.issue("db", "/CN=db", by: "stock", serial: "256")
    try cert.role("shop", trusted)
    func crl(_ issuer: String, _ names: [String] = [], _ extensions: String = "") throws -> [UInt8] {
      Array(try cert.folder.crl(of: issuer, revoking: names, extensions: extensions).utf8)
    }
    let (older, genuine) = (try crl("stock"), try crl("stock", ["web"]))
    body.withLock { $0 = genuine }
    #expect(try cert.mount.call(.update, "crls/shop", url).status < 300)
    var now = CertificateFolder.now
    func serve(_ crl: [UInt8]) throws {
      body.withLock { $0 = crl }
      now = now + .hours(1)
      _ = try cert.mount.method.work(now: now)
    }
    for other in try [crl("forger"), crl("ca"), older, crl("stock", [], "2.5.29.27=DER:02:01:01")] {
      try serve(other)
      #expect(try cert.login("web", "stock") == noMatch)
    }
    #expect(try cert.mount.method.problems().count == 1)
    try serve(crl("stock"))
    #expect(try cert.login("web", "stock").grant != nil)
    #expect(try cert.mount.method.problems().isEmpty)
    cert.mount.now.withLock { $0 = $0 + .hours(33 * 24) }
    #expect(try cert.login("db", "stock").error.hasSuffix("the CRL of an issuer has expired"))
  }

  @Test func policyConstraintsHold() throws {
    let cert = try CertFixture()
    let policy = "certificatePolicies=1.2.3.4"
    try cert.folder.authority("stock", "/CN=Stock CA", by: "ca", [policy, "policyConstraints=requireExplicitPolicy:0"])
    try cert.folder.issue("with", "/CN=with", by: "stock", [policy])
    try cert.folder.issue("without", "/CN=without", by: "stock")
    try cert.role("shop")
    #expect(try cert.login("with", "stock").grant != nil)
    #expect(try cert.login("without", "stock").grant == nil)
  }

  @Test func revokedIntermediatesCountForAllTheirClients() throws {
    let cert = try CertFixture()
    try cert.folder.authority("stock", "/CN=Stock CA", by: "ca")
    try cert.folder.issue("shelf", "/CN=shelf", by: "stock")
    try cert.role("shop")
    #expect(try cert.login("shelf", "stock").grant != nil)
    let crl = try cert.folder.crl(of: "ca", revoking: ["stock"])
    #expect(try cert.mount.call(.update, "crls/shop", ["crl": .string(crl)]).status == 204)
    #expect(try cert.login("shelf", "stock") == noMatch)
  }

  @Test func serialNumbersOfOtherIssuersAreNotRevoked() throws {
    let cert = try CertFixture()
    try cert.folder.authority("other", "/CN=Other CA")
    try cert.folder.issue("web", "/CN=web", by: "ca", serial: "255")
    try cert.folder.issue("same", "/CN=same", by: "other", serial: "255")
    try cert.role("shop")
    let crl = try cert.folder.crl(of: "other", revoking: ["same"])
    #expect(try cert.mount.call(.update, "crls/other", ["crl": .string(crl)]).status == 204)
    #expect(try cert.login("web").grant != nil)
  }
}

struct OCSPTests {
  private static let failure =
    "failed to match all constraints for this login certificate; additionally got errors "
    + "during verification: "

  /// A mount whose responder is `openssl ocsp`. It dates its responses with the clock of the machine.
  private func mount(_ requests: Locked<Int> = Locked(0), isUp: Bool = true) throws -> CertFixture {
    let folder = CertificateFolder()
    let http = ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in
      requests.withLock { $0 += 1 }
      guard isUp else { throw HTTPClientError(.unreachable, "nobody listens") }
      do {
        try folder.write("request", request.body ?? [])
        try folder.run(
          """
          openssl ocsp -index index -CA ca.pem -rsigner ca.pem -rkey ca.key -reqin request -respout response -ndays 1
          """)
        return OutboundResponse(status: 200, body: try folder.bytes("response"))
      } catch { throw HTTPClientError(.interrupted, "\(error)") }
    }
    let cert = try CertFixture(http: http)
    let now = WallClock.system.now()
    cert.mount.now.withLock { $0 = now }
    let extensions = ["authorityInfoAccess=OCSP;URI:http://ocsp.example/"]
    for (name, serial) in [("web", "255"), ("db", "256"), ("new", "257")] {
      try cert.folder.issue(name, "/CN=" + name, by: "ca", serial: serial, extensions)
    }
    try folder.run("cp '\(cert.folder.path)'/ca.* .")
    try folder.write(
      "index", "R\t280101000000Z\t261201000000Z\tFF\tunknown\t/CN=web\nV\t280101000000Z\t\t0100\tunknown\t/CN=db\n")
    return cert
  }

  @Test func respondersDecide() throws {
    let requests = Locked(0)
    let cert = try mount(requests)
    try cert.role("shop", "ca", ["ocsp_enabled": true])
    #expect(try cert.login("web") == refused(Self.failure + "the certificate was revoked"))
    #expect(try cert.login("db").grant != nil)
    #expect(try cert.login("new") == refused(Self.failure + "an OCSP responder does not know the certificate"))
    #expect(requests.withLock { $0 } == 3)
    #expect(try cert.login("db").grant != nil)
    #expect(requests.withLock { $0 } == 3)
    try cert.role("shop", "ca", ["ocsp_fail_open": true])
    #expect(try cert.login("new").grant != nil)
    #expect(try cert.login("web").grant == nil)
  }

  @Test func withoutAResponseTheRoleDecides() throws {
    let requests = Locked(0)
    let cert = try mount(requests, isUp: false)
    try cert.role("shop", "ca", ["ocsp_enabled": true, "ocsp_max_retries": 2])
    #expect(
      try cert.login("db")
        == refused(Self.failure + "OCSP responder http://ocsp.example/: nobody listens"))
    #expect(requests.withLock { $0 } == 3)
    try cert.role("shop", "ca", ["ocsp_fail_open": true])
    #expect(try cert.login("db").grant != nil)
  }

  @Test func aResponderThatThrottlesIsAskedAgain() throws {
    let http = ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in OutboundResponse(status: 429) }
    let cert = try CertFixture(http: http)
    try cert.folder.issue("web", "/CN=web", by: "ca", ["authorityInfoAccess=OCSP;URI:http://ocsp.example/"])
    try cert.role("shop", "ca", ["ocsp_enabled": true, "ocsp_max_retries": 1])
    #expect(try cert.login("web").error.hasSuffix("status 429"))
    #expect(http.requests.count == 2)
  }

  @Test(arguments: [false, true]) func aPinnedCertificateIsCheckedToo(failsOpen: Bool) throws {
    let cert = try mount()
    try cert.role("web", "web", ["ocsp_enabled": true, "ocsp_fail_open": .bool(failsOpen)])
    #expect(try cert.login("web", "ca") == refused(Self.failure + "the certificate was revoked"))
    #expect(
      try cert.login("web")
        == refused(Self.failure + "the issuer of the certificate is unknown, so OCSP cannot check it"))
    try cert.role("web", "web", ["ocsp_ca_certificates": .string(try cert.folder.text("ca.pem"))])
    #expect(try cert.login("web") == refused(Self.failure + "the certificate was revoked"))
  }
}
