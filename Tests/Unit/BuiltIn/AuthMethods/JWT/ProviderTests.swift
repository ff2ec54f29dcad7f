import Cryptography
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import JWTMethod

extension OutboundRequest {
  fileprivate var form: String { String(decoding: body ?? [], as: UTF8.self) }
  fileprivate var hasPassword: Bool { headers.contains { $0.name == "Authorization" } }
}

extension Web {
  /// Lets `first` respond to the requests that it wants. The present page gets the others.
  fileprivate func intercept(_ url: String, _ first: @escaping @Sendable (OutboundRequest) -> OutboundResponse?) {
    let page = pages.withLock { $0[url] }
    let handler: Handler = { (request: OutboundRequest) throws(HTTPClientError) in
      if let response = first(request) { return response }
      guard let page else { return OutboundResponse(status: 404) }
      return try page(request)
    }
    pages.withLock { $0[url] = handler }
  }

  fileprivate func failOnce(_ url: String) {
    let next = count(url) + 1
    intercept(url) { _ in self.count(url) == next ? OutboundResponse(status: 503) : nil }
  }

  fileprivate func sent(to url: String) -> [OutboundRequest] { requests.withLock { $0.filter { $0.url == url } } }
}

/// The habits of real providers.
struct ProviderTests {
  private let tokenURL = Issuer.url + "/token"
  private let keysURL = Issuer.url + "/keys"
  private let deviceURL = Issuer.url + "/device"
  private let discoveryURL = Issuer.url + "/.well-known/openid-configuration"

  private func login(_ people: People, after change: () throws -> Void) throws -> TestResponse {
    let begun = try people.begin()
    try people.identify(begun)
    try change()
    return try people.comeBack(People.parameter("state", begun))
  }

  @Test func theKeysOfAKubernetesClusterHaveTheirOwnMediaType() throws {
    let people = try People()
    people.web.intercept(keysURL) { request in
      let accepts = request.headers.contains { $0.name == "Accept" && $0.value.contains("application/jwk-set+json") }
      return accepts ? nil : OutboundResponse(status: 406)
    }
    #expect(try people.login().status == 200)
    #expect(
      try people.mount.call(.update, "config", ["jwks_url": .string(keysURL), "oidc_client_id": ""]).status == 204)
  }

  @Test(arguments: [(401, "invalid_client"), (401, "unauthorized_client"), (400, "invalid_request")])
  func aClientCanBeRegisteredWithItsSecretInTheForm(_ status: Int, _ code: String) throws {
    let people = try People()
    for _ in 0..<2 {
      let response = try login(people) {
        people.web.intercept(tokenURL) { request in
          let fits = !request.hasPassword && request.form.contains("client_id=shop&client_secret=shop-secret&")
          return fits ? nil : .json(#"{"error":"\#(code)"}"#, status: status)
        }
      }
      #expect(response.grant?.aliasName == "ann")
    }
    #expect(people.web.sent(to: tokenURL).map(\.hasPassword) == [true, false, false])
  }

  @Test(arguments: [(503, "temporarily_unavailable"), (429, "slow_down"), (400, "invalid_grant")])
  func aCodeIsNotSentAgain(_ status: Int, _ code: String) throws {
    let people = try People()
    let response = try login(people) { people.web.set(tokenURL, .json(#"{"error":"\#(code)"}"#, status: status)) }
    #expect(response.error.contains(code))
    #expect(people.web.count(tokenURL) == 1)
  }

  @Test func aSecretThatKeycloakRefusesIsNotStored() throws {
    let people = try People()
    people.web.set(tokenURL, .json(#"{"error":"unauthorized_client"}"#, status: 401))
    #expect(try people.mount.call(.update, "config", ["oidc_client_secret": "wrong"]).status == 400)
  }

  @Test func requestsThatChangeNothingAreRepeated() throws {
    let people = try People(role: ["claim_mappings": ["team": "team"]])
    people.web.set(Issuer.url + "/userinfo", .json(#"{"sub":"ann","team":"core"}"#))
    for url in [discoveryURL, keysURL, Issuer.url + "/userinfo"] { people.web.failOnce(url) }
    #expect(try people.login().grant?.metadata["team"] == "core")
  }

  @Test(arguments: [true, false]) func theDeviceFlowNamesTheClientInTheForm(_ takesForm: Bool) throws {
    let people = try People(role: ["callback_mode": "device"])
    people.web.set(deviceURL, .json(#"{"device_code":"d","user_code":"AB","verification_url":"https://g.example/d"}"#))
    people.web.intercept(deviceURL) { request in
      takesForm || request.hasPassword ? nil : .json(#"{"error":"invalid_client"}"#, status: 401)
    }
    #expect(try people.begin().text("auth_url") == "https://g.example/d")
    let forms = ["client_id=shop&client_secret=shop-secret&scope=openid", "client_id=shop&scope=openid"]
    #expect(people.web.sent(to: deviceURL).map(\.form) == Array(forms.prefix(takesForm ? 1 : 2)))
  }

  @Test(arguments: [("at_hash", "a"), ("c_hash", "c")])
  func anIDTokenMustBelongToItsAccessTokenAndCode(_ claim: String, _ right: String) throws {
    let people = try People()
    func login(hashing text: String) throws -> TestResponse {
      let half = Array(HashFunction.sha256.digest(of: Array(text.utf8)).prefix(16))
      return try people.login(JSONObject([(claim, .string(Base64.encode(half, alphabet: .url, padded: false)))]))
    }
    #expect(try login(hashing: right).status == 200)
    #expect(try login(hashing: "other").error.contains(claim))
  }

  private func found(_ name: String, _ people: People) throws -> String {
    try #require(try people.mount.call(.update, "config/check").findings?[name]).joined(separator: ": ")
  }

  @Test func anotherIssuerIsNamed() throws {
    let people = try People()
    people.web.set(discoveryURL, .json(#"{"issuer":"\#(Issuer.url)/","jwks_uri":"\#(keysURL)"}"#))
    let reason = "its issuer is \"\(Issuer.url)/\", not \"\(Issuer.url)\" (the last slash counts)"
    #expect(try found("issuer", people).hasSuffix(reason))
  }

  @Test(arguments: ["{}", #"{"keys":[]}"#]) func aProviderWithoutASigningKeyIsExplained(_ keys: String) throws {
    let people = try People()
    people.web.set(keysURL, .json(keys))
    let finding = try found("keys", people)
    #expect(finding.hasPrefix("failed") && finding.contains("HS256"))
    let token = Base64.encode(Array(#"{"alg":"HS256"}"#.utf8), alphabet: .url, padded: false) + ".e30.AAAA"
    let response = try login(people) { people.web.set(tokenURL, .json(#"{"id_token":"\#(token)"}"#)) }
    #expect(response.error.contains("signed with HS256"))
  }

  @Test func onlyMicrosoftGraphIsAskedForDistributedGroups() throws {
    let people = try People(config: ["provider_config": ["provider": "azure"]], role: ["groups_claim": "groups"])
    let path = "/t/users/u/getMemberObjects"
    people.web.set("https://graph.microsoft.com/v1.0" + path, .json(#"{"value":["g1"]}"#))
    func login(_ root: String) throws -> TestResponse {
      try people.login(["_claim_names": ["groups": "s"], "_claim_sources": ["s": ["endpoint": .string(root + path)]]])
    }
    for root in ["https://graph.microsoft.com/v1.0", "https://graph.windows.net"] {
      #expect(try login(root).grant?.groupAliases == ["g1"])
    }
    for root in [
      "http://graph.microsoft.com", "https://graph.microsoft.com.example", "https://graph.windows.net@a.example",
    ] {
      #expect(try login(root).error.contains("no endpoint of Microsoft Graph"))
      #expect(people.web.count(root + path) == 0)
    }
  }

  @Test func fetchGroupsAlwaysAsksMicrosoftGraph() throws {
    let people = try People(
      config: ["provider_config": ["provider": "azure", "fetch_groups": true]], role: ["groups_claim": "groups"])
    let url = "https://graph.microsoft.com/v1.0/me/getMemberObjects"
    people.web.set(url, .json(#"{"value":["g1"]}"#))
    people.web.failOnce(url)
    #expect(try people.login(["groups": ["other"]]).grant?.groupAliases == ["g1"])
  }

  @Test func theDefaultRoleIsReturnedInLowerCase() throws {
    #expect(try People(config: ["default_role": "People"]).mount.call(.read, "config")["default_role"] == "people")
  }

  @Test func namespaceInStateOutlastsAWriteWithoutIt() throws {
    let mount = try People(config: ["namespace_in_state": false]).mount
    try mount.expect(try mount.call(.update, "config", ["jwks_url": .string(keysURL), "oidc_client_id": ""]))
    #expect(try mount.call(.read, "config")["namespace_in_state"] == false)
  }
}
