import EngineFixture
import JSONText
import Primitives
import Testing

@testable import JWTMethod

struct DirectCallbackTests {
  private let people: People

  init() throws {
    people = try People(role: ["callback_mode": "direct", "allowed_redirect_uris": .string(People.server)])
  }

  private func poll(_ begun: TestResponse, nonce: String = "mine") throws -> TestResponse {
    people.mount.step(.seconds(5))
    return try people.mount.call(
      .update, "oidc/poll", ["state": .string(begun.text("state")), "client_nonce": .string(nonce)])
  }

  /// The secret in the confirmation page.
  private func secret(_ page: TestResponse) -> String {
    let rest = page.raw.split(separator: "name=\"form_secret\" value=\"").last ?? ""
    return String(rest.prefix { $0 != "\"" })
  }

  private func confirm(_ begun: TestResponse, secret: String, code: String) throws -> TestResponse {
    try people.mount.call(
      .update, "oidc/callback",
      ["state": .string(begun.text("state")), "form_secret": .string(secret), "user_code": .string(code)])
  }

  @Test func theTerminalsCodeConfirmsTheLogin() throws {
    let begun = try people.begin()
    #expect(People.parameter("redirect_uri", begun) == People.server)
    #expect(try poll(begun) == TestResponse(status: 400, error: "authorization_pending"))
    try people.identify(begun)
    let page = try people.comeBack(begun.text("state"), ["code": "c"])
    #expect(page.raw.contains("127.0.0.1"))
    #expect(page.raw.contains("people"))
    #expect(!page.raw.contains(begun.text("user_code")))
    #expect(try poll(begun) == TestResponse(status: 400, error: "authorization_pending"))
    #expect(try confirm(begun, secret: secret(page), code: begun.text("user_code").lowercased()).status == 200)
    #expect(try poll(begun, nonce: "other").status == 403)
    #expect(try poll(begun, nonce: "").status == 403)
    #expect(try poll(begun).grant?.aliasName == "ann")
    #expect(try poll(begun).status == 403)
  }

  @Test func whoBeganTheLoginCannotConfirmItAlone() throws {
    // The client knows the state and the code, but not the secret of the page in the user's browser.
    let begun = try people.begin()
    try people.identify(begun)
    let page = try people.comeBack(begun.text("state"), ["code": "c"])
    let code = begun.text("user_code")
    for guess in ["", "x", String(secret(page).dropLast())] {
      #expect(try confirm(begun, secret: guess, code: code).status == 400)
    }
    #expect(try poll(begun).error == "authorization_pending")
    #expect(try confirm(begun, secret: secret(page), code: code).status == 200)
  }

  @Test func fiveWrongCodesEndTheLogin() throws {
    let begun = try people.begin()
    try people.identify(begun)
    let secret = secret(try people.comeBack(begun.text("state"), ["code": "c"]))
    for left in [4, 3, 2, 1] {
      #expect(try confirm(begun, secret: secret, code: "BBBB-BBBB").raw.contains("\(left) attempt"))
    }
    #expect(try confirm(begun, secret: secret, code: "").status == 400)
    #expect(try confirm(begun, secret: secret, code: begun.text("user_code")).status == 400)
    #expect(try poll(begun).error == "the code was wrong 5 times")
    #expect(try poll(begun).status == 403)
  }

  @Test func theLoginEndsAfterFiveMinutes() throws {
    let begun = try people.begin()
    try people.identify(begun)
    let secret = secret(try people.comeBack(begun.text("state"), ["code": "c"]))
    people.mount.step(.minutes(5))
    #expect(try confirm(begun, secret: secret, code: begun.text("user_code")).status == 400)
    #expect(try poll(begun).status == 403)
  }

  @Test func theLinkWorksOnce() throws {
    let begun = try people.begin()
    try people.identify(begun)
    #expect(try people.comeBack(begun.text("state"), ["code": "c"]).status == 200)
    #expect(try people.comeBack(begun.text("state"), ["code": "c"]).status == 400)
  }

  @Test func theClientLearnsWhyTheLoginFailed() throws {
    let begun = try people.begin()
    let page = try people.comeBack(
      begun.text("state"), ["error": "access_denied", "error_description": "<b>no</b>"])
    #expect(page.status == 400)
    #expect(page.raw.contains("&lt;b&gt;no"))
    #expect(try poll(begun).error.contains("access_denied"))
  }

  @Test func frequentPollsAreSlowedDown() throws {
    let begun = try people.begin()
    #expect(try poll(begun).error == "authorization_pending")
    let fields: JSONObject = ["state": .string(begun.text("state")), "client_nonce": "mine"]
    #expect(try people.mount.call(.update, "oidc/poll", fields).error == "slow_down")
  }

  @Test func theCallbackOfTheWebInterfaceIsTheSecondChoice() throws {
    let page = People.server.replacing("/v1/", with: "/ui/vault/")
    try people.writeRole(["callback_mode": "direct", "allowed_redirect_uris": [.string(page), .string(People.server)]])
    #expect(People.parameter("redirect_uri", try people.begin()) == People.server)
    try people.writeRole(["callback_mode": "direct", "allowed_redirect_uris": .string(page)])
    let begun = try people.begin()
    #expect(People.parameter("redirect_uri", begun) == page)
    #expect(begun.text("state").hasPrefix("direct_"))
    // Logins of the web interface itself need no code.
    let own = try people.begin(["redirect_uri": .string(page)])
    #expect(own["user_code"] == nil)
    #expect(!People.parameter("state", own).hasPrefix("direct_"))
  }

  @Test func theShortCallbackIsTheLastChoice() throws {
    let short = "https://vault.example.com/oidc/callback"
    // The client's own URL has the host `localhost`. A role that allows it on any port would need no direct callback.
    let others: [JSONValue] = ["http://127.0.0.1:9000/oidc/callback", "https://vault.example.com/a/oidc/callback"]
    try people.writeRole(["callback_mode": "direct", "allowed_redirect_uris": .array(others)])
    #expect(try people.begin().status == 400)
    try people.writeRole(["callback_mode": "direct", "allowed_redirect_uris": .array(others + [.string(short)])])
    #expect(People.parameter("redirect_uri", try people.begin()) == short)
  }

  @Test func itIsOffByDefault() throws {
    try people.writeRole(["callback_mode": "client", "allowed_redirect_uris": .string(People.server)])
    #expect(try people.begin().error.hasSuffix("set the role's callback_mode to direct"))
    let begun = try people.begin(["redirect_uri": .string(People.server)])
    #expect(begun["user_code"] == nil)
    try people.identify(begun)
    #expect(try people.comeBack(People.parameter("state", begun), ["code": "c"]).error == "invalid client_nonce")
  }

  @Test func aClientNonceIsRequired() throws {
    #expect(try people.begin(["client_nonce": ""]) == TestResponse(status: 400, error: "missing client_nonce"))
  }

  @Test func theDeviceFlowAsksTheProvider() throws {
    try people.writeRole(["callback_mode": "device"])
    people.web.set(
      Issuer.url + "/device",
      .json(
        #"{"device_code":"d","user_code":"AB-CD","verification_uri":"https://forge.example.com/d","expires_in":300}"#))
    let begun = try people.begin()
    #expect(begun.text("user_code") == "AB-CD")
    #expect(begun.text("auth_url") == "https://forge.example.com/d")
    people.web.set(Issuer.url + "/token", .json(#"{"error":"authorization_pending"}"#, status: 400))
    #expect(try poll(begun).error == "authorization_pending")
    try people.identify(begun, ["nonce": nil])
    #expect(try poll(begun, nonce: "other").status == 403)
    #expect(try poll(begun).grant?.aliasName == "ann")
    #expect(try poll(begun).status == 403)
  }
}
