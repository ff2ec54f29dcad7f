import Cryptography
import EngineAPI
import JSONText
import Primitives
import Testing
import X509

@testable import PKIEngine

@Suite struct OCSPTests {
  let pki = MountedPKI()

  private func path(_ certificate: Certificate, _ issuer: Issuer) throws -> String {
    "ocsp/" + Base64.encode(try OCSPRequest(for: certificate, issuer: issuer.certificate).der)
  }

  private func response(_ certificate: Certificate, _ issuer: Issuer) throws -> OCSPResponse {
    let query = try OCSPRequest(for: certificate, issuer: issuer.certificate)
    let reply = try pki.method.respondToOCSP(query.der, now: pki.time)
    guard case .raw(_, let der) = reply.content else { throw EngineError.notFound }
    return try OCSPResponse(der: der, for: certificate, issuer: issuer.certificate, at: pki.time)
  }

  @Test func answersForEachIssuer() throws {
    let shop = try pki.addIssuer("shop")
    let other = try pki.addIssuer("other")
    let certificate = try pki.issue(shop, [5])
    let sameNumber = try pki.issue(other, [5], stores: false)
    #expect(try response(certificate, shop).status == .good)
    _ = try pki.write("revoke", ["serial_number": "05"])
    #expect(try response(certificate, shop).status == .revoked)
    #expect(try response(sameNumber, other).status == .good)
    #expect(try response(certificate, shop).nextUpdate == pki.time + .hours(12))
    _ = try pki.write("config/crl", ["ocsp_expiry": "0s"])
    #expect(try response(certificate, shop).nextUpdate == nil)
  }

  @Test func refusesOtherRequests() throws {
    let shop = try pki.addIssuer("shop")
    let certificate = try pki.issue(shop, [5])
    #expect(try pki.read("ocsp/junk").status == 400)
    #expect(try pki.write("ocsp").status == 400)
    #expect(try pki.read(try path(certificate, shop)).status == 200)
    let stranger = MountedPKI()
    let unknown = try stranger.addIssuer("shop")
    #expect(try pki.read(try path(try stranger.issue(unknown, [5]), unknown)).status == 401)
    _ = try pki.write("config/crl", ["ocsp_disable": true])
    #expect(try pki.read(try path(certificate, shop)).status == 401)
  }
}
