import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import GitHubMethod

private let api = "https://git.example/api/v1/"

/// A forge with one user in two teams, the second on another page.
private final class Forge: Sendable {
  let responses = Locked<StringMap<OutboundResponse>>([
    api + "orgs/example": .json(#"{"id": 42}"#),
    api + "user": .json(#"{"id": 7, "login": "Bo"}"#),
    api + "user/orgs?per_page=100": .json(#"[{"id": 41}, {"id": 42}]"#),
    api + "user/teams?per_page=100": OutboundResponse(
      status: 200, headers: [("link", "<https://other.example/?page=2>; rel=\"next\"")],
      body: Array(#"[{"name": "Platform Team", "slug": "platform-team", "organization": {"id": 42}}]"#.utf8)),
    api + "user/teams?page=2&per_page=100": .json(
      #"[{"name": "ops", "organization": {"id": 42}}, {"name": "guests", "organization": {"id": 41}}]"#),
  ])

  var client: ScriptedHTTPClient {
    ScriptedHTTPClient { [responses] (request) throws(HTTPClientError) in
      responses.withLock { $0[request.url] } ?? OutboundResponse(status: 404)
    }
  }
}

struct GitHubTests {
  private let forge = Forge()
  private let http: ScriptedHTTPClient
  private let mount: MountedFixture<GitHubMethod>

  init() throws {
    http = forge.client
    mount = MountedFixture("auth/github/", http: http) { GitHubMethod(context: $0) }
    #expect(
      try mount.call(.update, "config", ["organization": "example", "base_url": "https://git.example/api/v1"]).status
        == 204)
  }

  private func login(_ token: JSONValue = "t0ken") throws -> TestResponse {
    try mount.call(.update, "login", ["token": token])
  }

  @Test func teamsOfAllPagesAndTheUserGivePolicies() throws {
    try mount.call(.update, "map/teams/Platform-Team", ["value": " deploy, Read"])
    try mount.call(.update, "map/teams/ops", ["value": "ops"])
    try mount.call(.update, "map/teams/guests", ["value": "guest"])
    try mount.call(.update, "map/users/bo", ["value": "own"])
    try mount.call(.update, "map/users/default", ["value": "everyone"])
    let grant = try #require(try login().grant)
    #expect(grant.policies == ["deploy", "everyone", "ops", "own", "read"])
    #expect(grant.aliasName == "Bo")
    #expect(grant.groupAliases == ["Platform Team", "platform-team", "ops"])
    #expect(grant.metadata == ["username": "Bo", "org": "example"])
  }

  @Test func namesOfTeamsCanStartAndEndWithAHyphen() throws {
    for name in ["-ops-", "a.b", "A_1"] {
      try mount.call(.update, "map/teams/" + name, ["value": "ops"])
      #expect(try mount.call(.read, "map/teams/" + name).data?["value"] == "ops")
    }
    for name in ["a b", "é", "a:b"] { #expect(try mount.call(.read, "map/users/" + name).status == 404) }
  }

  /// The forge's links could lead anywhere.
  @Test func theTokenOnlyGoesToTheConfiguredForge() throws {
    #expect(try login().status == 200)
    #expect(http.requests.allSatisfy { $0.url.hasPrefix(api) })
  }

  @Test func otherOrganizationsAreRefused() throws {
    forge.responses.withLock { $0[api + "user/orgs?per_page=100"] = .json(#"[{"id": 41}]"#) }
    #expect(try login() == TestResponse(status: 400, error: "user is not part of required org"))
  }

  @Test func tokensCannotAddHeaders() throws {
    let requests = http.requests.count
    for token in ["", "a b", "a\r\nX: y", "é"] as [JSONValue] { #expect(try login(token).status == 400) }
    #expect(http.requests.count == requests)
  }

  @Test func renewalsAskTheForgeAgain() throws {
    let grant = try #require(try login().grant)
    #expect(try mount.method.renew(grant).groupAliases == grant.groupAliases)
    try mount.call(.update, "map/teams/ops", ["value": "ops"])
    #expect(throws: EngineError.invalid("policies do not match")) { try mount.method.renew(grant) }
    forge.responses.withLock { $0[api + "user"] = OutboundResponse(status: 401) }
    #expect(throws: EngineError.self) { try mount.method.renew(grant) }
  }

  @Test func giteaCountsTeamsInsteadOfLinkingPages() throws {
    forge.responses.withLock { $0[api + "user/teams?per_page=100"]?.headers = [("x-total-count", "3")] }
    #expect(try login().grant?.groupAliases == ["Platform Team", "platform-team", "ops"])
  }

  @Test func aRequestThatFailsOnceIsRepeated() throws {
    let http = ScriptedHTTPClient([
      .init("GET", api + "orgs/example", OutboundResponse(status: 502)),
      .init("GET", api + "orgs/example", .json(#"{"id": 42}"#)),
    ])
    #expect(try ForgeClient(baseURL: api, http: http).organizationID("example") == 42)
  }
}
