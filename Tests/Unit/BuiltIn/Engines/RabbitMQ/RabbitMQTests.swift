import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import RabbitMQEngine

/// A management API with users and their permissions.
final class FakeRabbitMQ: Sendable {
  struct State {
    /// The bodies of the requests for each user, by the path of the request.
    var users: StringMap<StringMap<JSONValue>> = ["admin": [:]]
    var failure: HTTPClientError?
    /// Requests are carried out, but a proxy responds with this status.
    var proxyStatus: Int?
    /// A proxy responds to the next requests with these statuses and does not pass them on. Nil passes one on.
    var refusals: [Int?] = []
  }

  let state = Locked(State())
  var users: [String] { state.withLock { $0.users.keys.sorted { $0 < $1 } } }

  var client: ScriptedHTTPClient {
    ScriptedHTTPClient { [state] (request) throws(HTTPClientError) in
      let result = state.withLock { state in
        let result = Self.respond(request, &state)
        return state.proxyStatus.map { .success(OutboundResponse(status: $0)) } ?? result
      }
      return try result.get()
    }
  }

  private static func respond(_ request: OutboundRequest, _ state: inout State) -> Result<
    OutboundResponse, HTTPClientError
  > {
    if let failure = state.failure { return .failure(failure) }
    if !state.refusals.isEmpty, let status = state.refusals.removeFirst() {
      return .success(OutboundResponse(status: status))
    }
    guard request.headers.contains(where: { $0.value == "Basic " + Base64.encode(Array("admin:pw".utf8)) }) else {
      return .success(.json(#"{"error":"not_authorized","reason":"Login failed"}"#, status: 401))
    }
    let path = String(request.url.dropFirst("http://mq:15672/api/".utf8.count))
    let name = PercentEncoding.decode(path.split(separator: "/").last.map { Array($0.utf8) } ?? []) ?? ""
    let user = state.users[name]
    switch request.method {
    case "PUT" where path.hasPrefix("users/"):
      if user != nil { return .success(OutboundResponse(status: 412)) }
      state.users[name] = [:]
    case "PUT":
      guard user != nil, !path.contains("nosuch") else {
        return .success(.json(#"{"error":"bad_request","reason":"vhost_or_user_not_found"}"#, status: 400))
      }
    case "DELETE":
      state.users[name] = nil
      return .success(OutboundResponse(status: user == nil ? 404 : 204))
    default: return .success(OutboundResponse(status: user == nil ? 404 : 200))
    }
    state.users[name]?[path] = try? JSONParser.parse(request.body ?? [])
    return .success(OutboundResponse(status: 201))
  }
}

extension MountedFixture where E == RabbitMQMount {
  convenience init(_ server: FakeRabbitMQ) throws {
    self.init("rabbitmq/", http: server.client) { RabbitMQMount(context: $0) }
    let connection: JSONObject = ["connection_uri": "http://mq:15672/", "username": "admin", "password": "pw"]
    #expect(try call(.update, "config/connection", connection).status == 204)
  }
}

struct RabbitMQTests {
  private let server = FakeRabbitMQ()

  @Test func aUserGetsItsPermissionsAndIsDeletedWithItsLease() throws {
    let mount = try MountedFixture(server)
    let role: JSONObject = [
      "tags": "management", "vhosts": #"{"/":{"read":".*"}}"#, "vhost_topics": ["/": ["amq.topic": ["write": "^a"]]],
    ]
    #expect(try mount.call(.update, "roles/app", role).status == 204)
    let response = try mount.call(.read, "creds/app")
    let name = response.text("username")
    #expect(response.text("password").utf8.count == 36)
    let requests = try #require(server.state.withLock { $0.users[name] })
    #expect(requests["users/" + name]?["tags"] == "management")
    #expect(requests["permissions/%2F/" + name] == ["configure": "", "read": ".*", "write": ""])
    #expect(requests["topic-permissions/%2F/" + name] == ["exchange": "amq.topic", "read": "", "write": "^a"])
    try mount.engine.revoke(try #require(response.lease))
    try mount.engine.revoke(try #require(response.lease))
    #expect(server.users == ["admin"])
  }

  @Test func aHalfCreatedUserIsDeleted() throws {
    let mount = try MountedFixture(server)
    try mount.call(.update, "roles/app", ["vhosts": ["nosuch": ["read": ".*"]]])
    let response = try mount.call(.read, "creds/app")
    #expect(response.status == 400 && response.error.hasSuffix("vhost_or_user_not_found"))
    #expect(server.users == ["admin"])
  }

  @Test(arguments: [500, 502, 504]) func aUserWithoutAnAnswerIsDeletedLater(status: Int) throws {
    let mount = try MountedFixture(server)
    try mount.call(.update, "roles/app", ["tags": "management"])
    server.state.withLock { $0.proxyStatus = status }
    #expect(try mount.call(.read, "creds/app").status == 500)
    #expect(server.users.count == 2)
    server.state.withLock { $0.proxyStatus = nil }
    _ = try mount.engine.work(mount.now.withLock { $0 })
    #expect(server.users == ["admin"])
  }

  @Test func requestsThatAreSafeToRepeatSurviveAPassingFailure() throws {
    let mount = try MountedFixture(server)
    try mount.call(.update, "roles/app", ["vhosts": ["shop": ["read": ".*"]]])
    server.state.withLock { $0.refusals = [429, nil, 503] }
    var lease = try #require(try mount.call(.read, "creds/app").lease)
    lease.issued = mount.now.withLock { $0 }
    server.state.withLock { $0.refusals = [502] }
    try mount.engine.revoke(lease)
    #expect(server.users == ["admin"])
  }

  @Test func anExistingUserStaysAsItIs() throws {
    let mount = try MountedFixture(server)
    let connection: JSONObject = [
      "connection_uri": "http://mq:15672", "username": "admin", "password": "pw", "username_template": "admin",
    ]
    try mount.call(.update, "config/connection", connection)
    try mount.call(.update, "roles/app", ["tags": "management"])
    #expect(try mount.call(.read, "creds/app").status == 400)
    #expect(server.state.withLock { $0.users["admin"] } == [:])
  }

  @Test func aRevocationWaitsForAServerThatIsAway() throws {
    let mount = try MountedFixture(server)
    try mount.call(.update, "roles/app", ["tags": "management"])
    var lease = try #require(try mount.call(.read, "creds/app").lease)
    lease.issued = mount.now.withLock { $0 }
    server.state.withLock { $0.failure = HTTPClientError(.unreachable, "Connection refused") }
    #expect { try mount.engine.revoke(lease) } throws: { ($0 as? EngineError)?.status == 503 }
    server.state.withLock { $0.failure = nil }
    try mount.engine.revoke(lease)
    #expect(server.users == ["admin"])
  }

  @Test(
    arguments: [
      ("roles/a", [:]), ("roles/a", ["vhost_topics": "{}"]), ("roles/a", ["vhosts": "[]"]),
      ("roles/a", ["vhosts": ["/": "x"]]), ("roles/a", ["vhosts": ["/": ["read": 5]]]),
      ("config/connection", ["connection_uri": "amqp://mq", "username": "admin", "password": "pw"]),
      ("config/connection", ["connection_uri": "http://mq:15672", "username": "admin", "password": "wrong"]),
      (
        "config/connection",
        ["connection_uri": "http://mq:15672", "username": "admin", "password": "pw", "username_template": "{{.X}}"]
      ),
    ] as [(String, JSONObject)]) func wrongInputIsRefused(path: String, fields: JSONObject) throws
  {
    let mount = try MountedFixture(server)
    let response = try mount.call(.update, path, fields)
    #expect([400, 500].contains(response.status) && !response.error.isEmpty)
    #expect(try mount.call(.read, "roles/a").status == 404)
  }
}
