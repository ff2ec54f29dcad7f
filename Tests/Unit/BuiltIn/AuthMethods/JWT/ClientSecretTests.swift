import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import LoginBrakes
import Primitives
import Testing

@testable import JWTMethod

extension People {
  /// Lets the token endpoint respond with the status and code that `error` has for a form, with the secret in it.
  func rejectTokens(_ error: @escaping @Sendable (_ form: String, _ isInForm: Bool) -> (Int, String)) {
    let handler: Web.Handler = { (request: OutboundRequest) throws(HTTPClientError) in
      let header = request.headers.first { $0.name == "Authorization" }?.value.split(separator: " ").last
      let password = header.flatMap { try? Base64.decode(String($0)) }
      let (status, code) = error(
        String(decoding: (request.body ?? []) + (password ?? []), as: UTF8.self), header == nil)
      return .json(#"{"error":"\#(code)"}"#, status: status)
    }
    web.pages.withLock { $0[Issuer.url + "/token"] = handler }
  }

  /// Lets the token endpoint refuse all other secrets, and reject every grant.
  func know(secret: String) {
    rejectTokens { form, _ in form.contains(secret) ? (400, "invalid_grant") : (401, "invalid_client") }
  }

  fileprivate var tokenRequests: Int { web.count(Issuer.url + "/token") }

  fileprivate func probe() throws -> ProbeResult {
    try mount.method.probe(ProbeRequests.onlySystem, now: mount.now.withLock { $0 })
  }

  fileprivate func probeFails() throws -> Bool { if case .fails = try probe() { true } else { false } }

  fileprivate func bringCode() throws { #expect(try comeBack(Self.parameter("state", begin())).status == 400) }

  fileprivate func write(secret: String) throws -> TestResponse {
    try mount.call(.update, "config", ["oidc_client_secret": .string(secret)])
  }
}

struct ClientSecretTests {
  @Test func onlyARefusedLoginMakesAProbeSendTheSecret() throws {
    let people = try People()
    people.know(secret: "other-secret")
    #expect(try people.probe() == .works)
    #expect(people.tokenRequests == 0)
    try people.bringCode()
    #expect(try people.probeFails())
    let sent = people.tokenRequests
    #expect(try people.probeFails())
    #expect(people.tokenRequests == sent)
    #expect(try people.login().status == 200)
    #expect(try people.probe() == .works)
  }

  @Test(arguments: [true, false]) func theDeviceFlowStartsTheTest(_ isRefusedAtOnce: Bool) throws {
    let people = try People(role: ["callback_mode": "device"])
    people.know(secret: "other-secret")
    people.web.set(
      Issuer.url + "/device",
      isRefusedAtOnce
        ? .json(#"{"error":"invalid_client"}"#, status: 401)
        : .json(#"{"device_code":"d","user_code":"AB","verification_uri":"https://g.example/d"}"#))
    let begun = try people.begin()
    people.mount.step(.seconds(10))
    try people.mount.call(.update, "oidc/poll", ["state": .string(begun.text("state")), "client_nonce": "mine"])
    #expect(try people.probeFails())
  }

  @Test func aMadeUpCodeDoesNotConfirmAnOutdatedRefusal() throws {
    let people = try People()
    people.know(secret: "other-secret")
    #expect(try people.mount.call(.update, "config/check").findings?["client"]?.first == "failed")
    people.know(secret: "shop-secret")
    try people.bringCode()
    #expect(try people.probe() == .works)
  }

  @Test(arguments: [404, 429, 503]) func anUnclearResponseKeepsARefusal(_ status: Int) throws {
    let people = try People()
    people.know(secret: "other-secret")
    try people.bringCode()
    #expect(try people.probeFails())
    people.web.set(Issuer.url + "/token", OutboundResponse(status: status))
    people.mount.method.permitOneLogin(to: ProbeRequests.onlySystem)
    #expect(try people.probe() == .unknown)
    #expect(try people.probeFails())
  }

  @Test func aRefusalThatVersion050StoredDoesNotCount() throws {
    let people = try People()
    let settings = try #require(try people.mount.method.configuration()).settings
    people.mount.method.refused.brake(for: ["shop"], passwords: [settings.clientSecret]).noteRefusal("old")
    #expect(try people.probe() == .works)
  }

  @Test func aRefusalOfRefreshTokensIsNotOneOfTheSecret() throws {
    let people = try People()
    people.rejectTokens { form, _ in
      form.contains("right") && !form.contains("refresh_token") ? (400, "invalid_grant") : (401, "invalid_client")
    }
    #expect(try people.write(secret: "right").status == 204)
    #expect(try people.write(secret: "typo").status == 400)
  }

  @Test func aRefusalInOnePlaceIsNotOneOfTheSecret() throws {
    let people = try People()
    people.rejectTokens { form, isInForm in
      isInForm && form.contains("right") ? (400, "invalid_request") : (401, "invalid_client")
    }
    #expect(try people.write(secret: "right").status == 204)
    #expect(try people.write(secret: "typo").status == 400)
  }

  @Test func aRateLimitIsNoAcceptance() throws {
    let people = try People()
    people.rejectTokens { form, _ in form.contains("typo") ? (429, "slow_down") : (401, "invalid_client") }
    #expect(try people.write(secret: "typo").warnings.count == 1)
  }
}
