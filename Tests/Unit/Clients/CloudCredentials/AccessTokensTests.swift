import Cryptography
import EngineFixture
import HTTPClientAPI
import JOSE
import JSONText
import Primitives
import SecretMemory
import Testing

@testable import CloudCredentials

private let now = Timestamp(seconds: 1_800_000_000)

@Suite struct AccessTokensTests {
  @Test func serviceAccountSignsItsRequest() throws {
    let key = try AsymmetricKey.generate(.rsa(bits: 2048))
    let pem = try key.pkcs8().withBytes { PEM.encode("PRIVATE KEY", Array($0)) }
    let file: JSONObject = [
      "client_email": "coffer@test", "private_key": .string(pem), "token_uri": "http://token.test/",
    ]
    let http = ScriptedHTTPClient([
      .init("POST", "http://token.test/", .json(#"{"access_token":"t","expires_in":3600}"#))
    ])
    let credentials = try AccessTokens.google(
      accountKey: JSONText(file).string, scope: "s", http: http, clock: WallClock { now })
    #expect(try credentials.token() == "t")
    #expect(try credentials.token() == "t")
    let form = String(decoding: http.requests.first?.body ?? [], as: UTF8.self)
    let assertion = try #require(SignedToken(String(form.split(separator: "=").last ?? "")))
    #expect(
      assertion.claims["iss"] == "coffer@test" && assertion.claims["scope"] == "s"
        && assertion.claims["exp"] == .int(now.seconds + 3600))
    #expect(assertion.isSigned(by: key, algorithm: .rs256))
  }

  @Test func azureApplicationProvesItselfWithASecretOrAToken() throws {
    let response = OutboundResponse.json(#"{"access_token":"t","expires_in":3600}"#)
    let url = "http://login.test/tenant/oauth2/v2.0/token"
    let http = ScriptedHTTPClient([.init("POST", url, response), .init("POST", url, response)])
    func body(_ credential: AccessTokens.AzureApplication.Credential) throws -> String {
      let application = AccessTokens.AzureApplication(tenantID: "tenant", clientID: "app", credential: credential)
      let tokens = AccessTokens.azure(
        application, authority: "http://login.test", resource: "https://vault.test", http: http,
        clock: WallClock { now })
      #expect(try tokens.token() == "t")
      return String(decoding: http.requests.last?.body ?? [], as: UTF8.self)
    }
    let common = "grant_type=client_credentials&client_id=app&scope=https%3A%2F%2Fvault.test%2F.default"
    #expect(try body(.secret(SecretBytes(copying: "a&b".utf8))) == common + "&client_secret=a%26b")
    #expect(try body(.federatedToken { "j\n" }).hasSuffix("&client_assertion=j"))
  }

  @Test func machineOfAzureSendsTheLifetimeAsText() throws {
    let url =
      "http://machine.test/metadata/identity/oauth2/token?api-version=2018-02-01&resource=https%3A%2F%2Fvault.test"
    let http = ScriptedHTTPClient([.init("GET", url, .json(#"{"access_token":"t","expires_in":"3600"}"#))])
    let tokens = AccessTokens.azure(
      metadata: "http://machine.test", clientID: "", resource: "https://vault.test", http: http,
      clock: WallClock { now })
    #expect(try tokens.token() == "t")
    #expect(try tokens.token() == "t")
    #expect(http.requests.first?.proxy == OutboundProxy.none)
  }

  @Test func azureApplicationProvesItselfWithACertificate() throws {
    let key = try AsymmetricKey.generate(.rsa(bits: 2048))
    let pem = try key.pkcs8().withBytes { PEM.encode("PRIVATE KEY", Array($0)) } + PEM.encode("CERTIFICATE", [1, 2])
    let url = "http://login.test/tenant/oauth2/v2.0/token"
    let http = ScriptedHTTPClient([.init("POST", url, .json(#"{"access_token":"t"}"#))])
    let tokens = AccessTokens.azure(
      AccessTokens.AzureApplication(tenantID: "tenant", clientID: "app", credential: .certificate({ pem }, .seeded(1))),
      authority: "http://login.test", resource: "https://vault.test", http: http, clock: WallClock { now })
    #expect(try tokens.token() == "t")
    let form = String(decoding: http.requests.first?.body ?? [], as: UTF8.self)
    let assertion = try #require(SignedToken(String(form.split(separator: "=").last ?? "")))
    #expect(assertion.isSigned(by: key, algorithm: .rs256) && assertion.claims["aud"] == .string(url))
    #expect(assertion.header["x5t"] == "DKYj4oVfLHXIQq0wL-gg5BtNGX0")
  }

  @Test func aTokenOfAnAppServiceServesUntilItExpires() throws {
    let time = Locked(now)
    let url = "http://app.test/token?api-version=2019-08-01&resource=r"
    let response = OutboundResponse.json(#"{"access_token":"t","expires_on":"\#(now.seconds + 600)"}"#)
    let http = ScriptedHTTPClient([.init("GET", url, .json("", status: 429)), .init("GET", url, response)])
    let tokens = AccessTokens.azure(
      endpoint: "http://app.test/token", header: SecretBytes(copying: "h".utf8), clientID: "", resource: "r",
      http: http,
      clock: WallClock { time.withLock { $0 } })
    #expect(try tokens.token() == "t")
    #expect(http.requests.last?.headers.map(\.value) == ["h"])
    time.withLock { $0 = now + .minutes(9) }
    #expect(try tokens.token() == "t")
    time.withLock { $0 = now + .minutes(10) }
    #expect(throws: AccessTokenError.self) { try tokens.token() }
  }

  @Test(arguments: [(400, false), (503, true)])
  func refusalsSayWhetherToTryAgain(status: Int, isTemporary: Bool) {
    let http = ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in
      .json(#"{"error":"e","error_description":"why"}"#, status: status)
    }
    let tokens = AccessTokens.google(metadata: "http://machine.test", http: http, clock: WallClock { now })
    let error = AccessTokenError("Google gave no access token: status \(status) why", isTemporary: isTemporary)
    #expect(throws: error) { try tokens.token() }
  }
}
