import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import JWTMethod

/// A mount with an OpenID provider, and what a browser does.
struct People {
  static let callback = "http://localhost:8250/oidc/callback"
  static let server = "https://vault.example.com/v1/auth/oidc/oidc/callback"

  let web = Web()
  let issuer: Issuer
  let mount: Mount

  init(config: JSONObject = [:], role: JSONObject = [:]) throws {
    issuer = try Issuer()
    mount = Mount("auth/oidc/", http: web.client) { JWTMethod(context: $0) }
    web.set(Issuer.url + "/keys", try Issuer.keySet([issuer]))
    web.set(
      Issuer.url + "/.well-known/openid-configuration",
      .json(
        """
        {"issuer":"\(Issuer.url)","jwks_uri":"\(Issuer.url)/keys","authorization_endpoint":"\(Issuer.url)/authorize",\
        "token_endpoint":"\(Issuer.url)/token","userinfo_endpoint":"\(Issuer.url)/userinfo",\
        "device_authorization_endpoint":"\(Issuer.url)/device"}
        """))
    var fields: JSONObject = [
      "oidc_discovery_url": .string(Issuer.url), "oidc_client_id": "shop", "oidc_client_secret": "shop-secret",
      "default_role": "people",
    ]
    for member in config.members { fields[member.name] = member.value }
    try mount.expect(try mount.call(.update, "config", fields))
    // Tests count the requests of logins, without those that have tested the secret.
    web.requests.withLock { $0.removeAll { $0.url == Issuer.url + "/token" } }
    try writeRole(role)
  }

  func writeRole(_ changes: JSONObject) throws {
    var fields: JSONObject = ["user_claim": "sub", "allowed_redirect_uris": .string(Self.callback)]
    for member in changes.members { fields[member.name] = member.value }
    try mount.expect(try mount.call(.update, "role/people", fields))
  }

  func begin(_ fields: JSONObject = [:]) throws -> TestResponse {
    var all: JSONObject = ["redirect_uri": .string(Self.callback), "client_nonce": "mine"]
    for member in fields.members { all[member.name] = member.value }
    return try mount.call(.update, "oidc/auth_url", all)
  }

  /// The value of a parameter in the provider's URL.
  static func parameter(_ name: String, _ response: TestResponse) -> String {
    let query = response.text("auth_url").split(separator: "?").last ?? ""
    let pair = query.split(separator: "&").first { $0.hasPrefix(name + "=") }
    return pair.flatMap { PercentEncoding.decode($0.utf8.dropFirst(name.utf8.count + 1), plusIsSpace: true) } ?? ""
  }

  /// Lets the provider respond to the next code with an ID token for this login.
  func identify(_ begun: TestResponse, _ claims: JSONObject = [:]) throws {
    var all: JSONObject = ["aud": "shop", "sub": "ann", "nonce": .string(Self.parameter("nonce", begun))]
    for member in claims.members { all[member.name] = member.value }
    let token = try issuer.token(all)
    web.set(Issuer.url + "/token", .json(#"{"access_token":"a","token_type":"Bearer","id_token":"\#(token)"}"#))
  }

  func comeBack(_ state: String, _ fields: JSONObject = ["code": "c", "client_nonce": "mine"]) throws -> TestResponse {
    var all = fields
    all["state"] = .string(state)
    return try mount.call(.read, "oidc/callback", all)
  }

  /// A whole login with other claims.
  func login(_ claims: JSONObject = [:]) throws -> TestResponse {
    let begun = try begin()
    try identify(begun, claims)
    return try comeBack(Self.parameter("state", begun))
  }
}

struct BrowserLoginTests {
  private let expired = TestResponse(status: 400, error: "Vault login failed. Expired or missing OAuth state.")

  @Test func aLoginUsesTheCodeWithPKCE() throws {
    let people = try People(role: ["oidc_scopes": "email,openid", "max_age": 0])
    let begun = try people.begin()
    #expect(People.parameter("scope", begun) == "openid email")
    #expect(People.parameter("redirect_uri", begun) == People.callback)
    #expect(People.parameter("code_challenge_method", begun) == "S256")
    try people.identify(begun)
    let grant = try #require(try people.comeBack(People.parameter("state", begun)).grant)
    #expect(grant.aliasName == "ann")
    #expect(grant.metadata == ["role": "people"])
    let request = try #require(people.web.requests.withLock { $0.first { $0.url == Issuer.url + "/token" } })
    let body = String(decoding: request.body ?? [], as: UTF8.self)
    #expect(body.contains("code=c&code_verifier="))
    #expect(request.headers.contains { $0.name == "Authorization" && $0.value == "Basic c2hvcDpzaG9wLXNlY3JldA==" })
  }

  @Test func aReplayedStateFails() throws {
    let people = try People()
    let begun = try people.begin()
    let state = People.parameter("state", begun)
    try people.identify(begun)
    #expect(try people.comeBack(state).grant != nil)
    #expect(try people.comeBack(state) == expired)
    #expect(try people.comeBack("invented") == expired)
    #expect(try people.comeBack("") == expired)
  }

  @Test func aStateEndsAfterTenMinutes() throws {
    let people = try People()
    let begun = try people.begin()
    try people.identify(begun, ["exp": .int(Issuer.now + 9999)])
    people.mount.step(.minutes(10))
    #expect(try people.comeBack(People.parameter("state", begun)) == expired)
  }

  @Test func onlyTheClientThatBeganCompletesTheLogin() throws {
    let people = try People()
    let begun = try people.begin()
    let state = People.parameter("state", begun)
    try people.identify(begun)
    #expect(try people.comeBack(state, ["code": "c", "client_nonce": "other"]).error == "invalid client_nonce")
    #expect(try people.comeBack(state) == expired)
  }

  @Test func wrongIDTokensFail() throws {
    let people = try People()
    #expect(try people.login().status == 200)
    let wrong: [JSONObject] = [
      ["nonce": "other"], ["nonce": nil], ["aud": "other"], ["aud": ["shop", "other"]], ["azp": "other"],
      ["iss": "https://other.example.com"], ["exp": .int(Issuer.now - 100)], ["exp": nil], ["sub": nil], ["sub": ""],
      ["iat": .int(Issuer.now + 5000)],
    ]
    for claims in wrong {
      let response = try people.login(claims)
      #expect(response.status == 400)
      #expect(response.error.hasPrefix("Vault login failed. Error exchanging oidc code: "))
    }
    people.web.set(Issuer.url + "/keys", try Issuer.keySet([try Issuer()]))
    people.mount.step(.minutes(61))
    #expect(try people.login(["iat": .int(Issuer.now + 3660), "exp": .int(Issuer.now + 9999)]).status == 400)
  }

  @Test func maxAgeNeedsARecentLogin() throws {
    let people = try People(role: ["max_age": "5m"])
    #expect(try people.login(["auth_time": .int(Issuer.now - 200)]).status == 200)
    #expect(try people.login(["auth_time": .int(Issuer.now - 400)]).status == 400)
    #expect(try people.login().status == 400)
  }

  @Test func userInformationIsOnlyForTheSameSubject() throws {
    let people = try People(role: ["claim_mappings": ["team": "team"]])
    people.web.set(Issuer.url + "/userinfo", .json(#"{"sub":"bo","team":"x"}"#))
    #expect(try people.login().grant?.metadata == ["role": "people"])
    people.web.set(Issuer.url + "/userinfo", .json(#"{"sub":"ann","team":"core"}"#))
    #expect(try people.login().grant?.metadata == ["role": "people", "team": "core"])
  }

  @Test func redirectsMustBeAllowed() throws {
    let people = try People(role: [
      "allowed_redirect_uris": ["http://localhost:8250/oidc/callback", "https://a.example/b"]
    ])
    let good = ["http://localhost:1/oidc/callback", "http://LOCALHOST/oidc/callback", "https://A.example/b"]
    for uri in good { #expect(try people.begin(["redirect_uri": .string(uri)]).status == 200) }
    let bad = [
      "http://127.0.0.1:8250/oidc/callback", "http://localhost:8250/oidc/callback/", "http://localhost:8250/other",
      "http://localhost:8250@evil.example/oidc/callback", "http://localhost.evil.example/oidc/callback",
      "https://a.example/B", "https://a.example/b?c", "https://a.example.evil/b", "http://a.example/b",
    ]
    for uri in bad { #expect(try people.begin(["redirect_uri": .string(uri)]).error.contains("allowed_redirect_uris")) }
  }

  @Test func unfinishedLoginsTakeLimitedMemory() {
    var logins = BrowserLogins()
    let now = Timestamp(seconds: 1000)
    for number in 0...BrowserLogins.maxCount {
      let login = PendingBrowserLogin(
        role: "r", redirectURI: "", nonce: "", codeVerifier: "", clientNonce: "", mode: .client(nil))
      logins.begin("s\(number)", login, now: now + .milliseconds(Int64(number)))
    }
    #expect(logins.count == BrowserLogins.maxCount)
    #expect(logins.login("s0", now: now) == nil)
    #expect(logins.login("s1", now: now) != nil)
  }

  @Test(arguments: [true, false]) func aFormIsKeptForTheBrowserThatPostedIt(hasPage: Bool) throws {
    let people = try People(config: ["oidc_response_mode": "form_post", "oidc_response_types": "id_token"])
    let uri = "https://vault.example.com/ui/vault/auth/oidc/oidc/callback"
    try people.writeRole(["allowed_redirect_uris": .string(uri)])
    let begun = try people.begin(["redirect_uri": .string(uri)])
    #expect(People.parameter("redirect_uri", begun) == "https://vault.example.com/v1/auth/oidc/oidc/callback")
    #expect(People.parameter("response_mode", begun) == "form_post")
    let state = People.parameter("state", begun)
    let token = try people.issuer.token(
      ["aud": "shop", "sub": "ann", "nonce": .string(People.parameter("nonce", begun))])
    let page = try people.mount.call(.update, "oidc/callback", ["state": .string(state), "id_token": .string(token)])
    #expect(page.status == 200)
    let code = try #require(page.raw.split(separator: "\"").first { $0.hasPrefix("no_code_") })
    let response = try people.comeBack(
      state, ["code": .string(hasPage ? String(code) : "no_code"), "client_nonce": "mine"])
    #expect(response.grant?.aliasName == (hasPage ? "ann" : nil))
  }

  @Test func pagesEscapeWhatTheProviderSays() throws {
    let people = try People(config: ["oidc_response_mode": "form_post"])
    let state = People.parameter("state", try people.begin())
    let page = try people.mount.call(
      .update, "oidc/callback",
      ["state": .string(state), "error": "access_denied", "error_description": "<script>alert(1)</script>"])
    #expect(page.status == 400)
    #expect(page.raw.contains("&lt;script&gt;alert(1)"))
    #expect(!page.raw.contains("<script"))
    #expect(try people.comeBack(state) == expired)
  }

  @Test func someProvidersHaveTheirOwnFormOfGroups() throws {
    func groups(_ provider: String, _ claims: JSONObject) throws -> TestResponse {
      let people = try People(
        config: ["provider_config": ["provider": .string(provider)]], role: ["groups_claim": "groups"])
      people.web.set(
        "https://graph.microsoft.com/v1.0/users/u1/getMemberObjects", .json(#"{"value":["g1","g2"]}"#))
      return try people.login(claims)
    }
    #expect(try groups("ibmisam", ["groups": "a b"]).grant?.groupAliases == ["a", "b"])
    #expect(try groups("secureauth", ["groups": "a,b c"]).grant?.groupAliases == ["a", "b c"])
    #expect(try groups("azure", ["groups": ["a"]]).grant?.groupAliases == ["a"])
    let names: JSONValue = ["groups": "src1"]
    #expect(try groups("azure", ["_claim_names": names, "oid": "u1"]).grant?.groupAliases == ["g1", "g2"])
    #expect(try groups("azure", ["_claim_names": names]).error.contains("oid"))
  }

  @Test func aNewSecretKeepsTheConfiguration() throws {
    let people = try People(config: ["bound_issuer": "https://b.example"])
    let url = Issuer.url + "/token"
    people.web.set(url, .json(#"{"error":"invalid_client"}"#, status: 401))
    let refused = try people.mount.call(.update, "config", ["oidc_client_secret": "wrong"])
    #expect(refused.status == 400)
    #expect(refused.error.contains("invalid_client"))
    people.know(secret: "new")
    #expect(try people.mount.call(.update, "config", ["oidc_client_secret": "new"]).status == 204)
    let config = try people.mount.call(.read, "config")
    #expect(config["oidc_client_id"] == "shop")
    #expect(config["bound_issuer"] == "https://b.example")
    #expect(config["default_role"] == "people")
    #expect(config["oidc_client_secret"] == nil)
    _ = try people.login()
    let credentials = "Basic " + Base64.encode(Array("shop:new".utf8))
    let last = try #require(people.web.requests.withLock { $0.last { $0.url == url } })
    #expect(last.headers.contains { $0.value == credentials })
    // If the provider does not respond, the secret is stored with a warning.
    people.web.set(url, failure: HTTPClientError(.timeout, "timed out"))
    #expect(try people.mount.call(.update, "config", ["oidc_client_secret": "newer"]).warnings.count == 1)
  }
}
