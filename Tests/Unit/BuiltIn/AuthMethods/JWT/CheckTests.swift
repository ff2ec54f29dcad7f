import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import JWTMethod

struct CheckTests {
  private func check(_ mount: Mount, _ fields: JSONObject = [:]) throws -> StringMap<[String]> {
    try #require(try mount.call(.update, "config/check", fields).findings)
  }

  @Test func aTokenIsComparedWithTheRole() throws {
    let issuer = try Issuer()
    let mount = try Mount.fixed(
      [issuer], config: ["bound_issuer": .string(Issuer.url)],
      role: [
        "bound_claims": ["repository": ["acme/shop", "acme/web"], "protected": true], "bound_claims_type": "string",
      ])
    let good = try issuer.token(["protected": true])
    #expect(try check(mount, ["role": "ci", "jwt": .string(good)]).values.allSatisfy { $0.first == "ok" })

    let token = try issuer.token(["aud": "other", "repository": "acme/blog", "iss": "https://other", "exp": 1])
    let findings = try check(mount, ["role": "ci", "jwt": .string(token)])
    #expect(findings["claim repository"] == ["failed", "acme/blog"])
    #expect(findings["claim protected"] == ["failed", "none"])
    #expect(findings["audience"] == ["failed", "other"])
    #expect(findings["token's issuer"] == ["failed", "https://other"])
    #expect(findings["times"]?.first == "failed")
    #expect(findings["signature"] == ["ok", "valid"])
    #expect(findings["user"] == ["ok", "repo:acme/shop"])
    #expect(!findings.values.joined().contains { $0.firstRange(of: String(token.suffix(20))) != nil })
    let text = try issuer.token(["protected": "true"])
    #expect(try check(mount, ["role": "ci", "jwt": .string(text)])["claim protected"] == ["failed", #""true""#])
    let forged = try Issuer().token()
    #expect(try check(mount, ["role": "ci", "jwt": .string(forged)])["signature"]?.first == "failed")
    #expect(try check(mount, ["role": "ci", "jwt": "x"])["token"] == ["failed", "another text"])
  }

  @Test func theIssuerIsAskedEachTime() throws {
    let web = Web()
    let issuer = try Issuer()
    let keys = "https://forge.example.com/keys"
    var response = try Issuer.keySet([issuer])
    response.headers.append((name: "Date", value: "Tue, 14 Nov 2023 22:18:20 GMT"))
    web.set(keys, response)
    let mount = Mount("auth/jwt/", http: web.client) { JWTMethod(context: $0) }
    try mount.expect(try mount.call(.update, "config", ["jwks_url": .string(keys)]))
    #expect(try check(mount) == ["keys": ["ok", "1"], "clock": ["failed", "300 s"]])
    web.set(keys, failure: HTTPClientError(.unreachable, "connection refused"))
    #expect(try check(mount) == ["keys": ["failed", "cannot fetch \(keys): connection refused"]])
  }

  @Test func aTokenNeedsAnExistingRole() throws {
    let mount = try Mount.fixed([Issuer()])
    #expect(try mount.call(.update, "config/check", ["role": "none"]).error == "role \"none\" could not be found")
    #expect(try mount.call(.update, "config/check", ["jwt": "x"]).error == "missing role")
  }
}
