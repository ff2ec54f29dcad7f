import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import KubernetesEngine

/// An API server that stores objects by their path.
final class FakeCluster: Sendable {
  struct State {
    var objects: StringMap<JSONValue> = [
      "/api/v1/namespaces/shop": ["metadata": ["name": "shop", "labels": ["team": "web"]]]
    ]
    /// Requests whose path contains this text are refused.
    var refused = ""
    /// Requests are carried out, but the response says that this took too long.
    var isSlow = false
    var tokenRequests: [JSONValue] = []
    /// So many requests get the status 503.
    var outages = 0
  }

  let state = Locked(State())
  var paths: [String] { state.withLock { $0.objects.keys.sorted { $0 < $1 } } }

  var client: ScriptedHTTPClient {
    ScriptedHTTPClient { [state] (request) throws(HTTPClientError) in
      state.withLock { state in
        let response = Self.respond(request, &state)
        return state.isSlow ? .json(#"{"kind":"Status","reason":"Timeout","code":504}"#, status: 504) : response
      }
    }
  }

  private static func respond(_ request: OutboundRequest, _ state: inout State) -> OutboundResponse {
    func status(_ code: Int, _ reason: String) -> OutboundResponse {
      .json(#"{"kind":"Status","reason":"\#(reason)","message":"\#(reason)","code":\#(code)}"#, status: code)
    }
    if state.outages > 0 {
      state.outages -= 1
      return status(503, "ServiceUnavailable")
    }
    let path = String(request.url.dropFirst("https://k8s".utf8.count))
    if !state.refused.isEmpty, path.contains(state.refused) { return status(403, "Forbidden") }
    let body = (try? JSONParser.parse(request.body ?? [])) ?? .null
    switch request.method {
    case "POST" where path.hasSuffix("/token"):
      state.tokenRequests.append(body)
      // 2023-11-14T22:13:20Z is the time of the tests.
      return .json(#"{"status":{"token":"t","expirationTimestamp":"2030-01-01T00:00:00Z"}}"#, status: 201)
    case "POST":
      let key = path + "/" + (body["metadata"]?["name"]?.stringValue ?? "")
      if state.objects[key] != nil { return status(409, "AlreadyExists") }
      var object = body.objectValue ?? [:]
      var metadata = object["metadata"]?.objectValue ?? [:]
      metadata["uid"] = .string("uid of " + key)
      object["metadata"] = .object(metadata)
      state.objects[key] = .object(object)
      return .json(JSONText(object).string, status: 201)
    case "DELETE":
      guard let object = state.objects.removeValue(forKey: path) else { return status(404, "NotFound") }
      // The garbage collector deletes what the object owns.
      let uid = object["metadata"]?["uid"]
      state.objects = state.objects.filter {
        $0.value["metadata"]?["ownerReferences"]?.arrayValue?.first?["uid"] != uid
      }
      return .json("{}")
    default: return state.objects[path].map { .json(JSONText($0).string) } ?? status(404, "NotFound")
    }
  }
}

extension MountedFixture where E == KubernetesMount {
  convenience init(_ cluster: FakeCluster, _ role: JSONObject) throws {
    self.init("kubernetes/", http: cluster.client) { KubernetesMount(context: $0, pod: PodEnvironment()) }
    #expect(
      try call(.update, "config", ["kubernetes_host": "https://k8s/", "service_account_jwt": "jwt"]).status == 204)
    #expect(try call(.update, "roles/app", role).status == 204)
  }
}

struct KubernetesSecretsTests {
  private let cluster = FakeCluster()
  private static let rules = "rules: [{apiGroups: [\"\"], resources: [pods], verbs: [list]}]"

  @Test func anExistingAccountGetsOnlyAToken() throws {
    let mount = try MountedFixture(
      cluster, ["allowed_kubernetes_namespaces": "shop", "service_account_name": "deployer", "token_max_ttl": "1h"])
    let response = try mount.call(.update, "creds/app", ["ttl": "2h", "audiences": "a,b"])
    #expect(response.text("service_account_token") == "t" && response.text("service_account_namespace") == "shop")
    #expect(response.lease?.ttl == .hours(1) && response.lease?.renewable == false && response.warnings.count == 1)
    let spec = cluster.state.withLock { $0.tokenRequests.first?["spec"] }
    #expect(spec == ["expirationSeconds": 3600, "audiences": ["a", "b"]])
    try mount.engine.revoke(try #require(response.lease))
    #expect(cluster.paths.count == 1)
  }

  @Test(
    arguments: [
      ([:], ["rolebindings", "serviceaccounts"]),
      (
        ["kubernetes_role_name": "", "generated_role_rules": .string(rules)],
        ["rolebindings", "roles", "serviceaccounts"]
      ),
    ] as [(JSONObject, [String])]) func aNewAccountIsDeletedWithItsLease(role: JSONObject, types: [String]) throws
  {
    var fields: JSONObject = ["allowed_kubernetes_namespaces": "*", "kubernetes_role_name": "list-pods"]
    for member in role.members { fields[member.name] = member.value }
    let mount = try MountedFixture(cluster, fields)
    let response = try mount.call(.update, "creds/app", ["kubernetes_namespace": "shop"])
    let name = response.text("service_account_name")
    let created = cluster.paths.filter { $0.hasSuffix("/" + name) }
    #expect(created.compactMap { $0.split(separator: "/").dropLast().last.map(String.init) }.sorted() == types)
    try mount.engine.revoke(try #require(response.lease))
    #expect(cluster.paths == ["/api/v1/namespaces/shop"])
  }

  @Test(arguments: ["rolebindings", "serviceaccounts", "/token"]) func aFailedStepLeavesNothing(step: String) throws {
    let mount = try MountedFixture(
      cluster, ["allowed_kubernetes_namespaces": "shop", "generated_role_rules": .string(Self.rules)])
    cluster.state.withLock { $0.refused = step }
    #expect(try mount.call(.update, "creds/app").status == 500)
    cluster.state.withLock { $0.refused = "" }
    _ = try mount.engine.work(mount.now.withLock { $0 })
    #expect(cluster.paths == ["/api/v1/namespaces/shop"])
  }

  @Test func objectsWithoutAnAnswerAreDeletedLater() throws {
    let mount = try MountedFixture(
      cluster, ["allowed_kubernetes_namespaces": "shop", "kubernetes_role_name": "list-pods"])
    cluster.state.withLock { $0.isSlow = true }
    #expect(try mount.call(.update, "creds/app").status == 500)
    #expect(cluster.paths.count == 2)
    cluster.state.withLock { $0.isSlow = false }
    _ = try mount.engine.work(mount.now.withLock { $0 })
    #expect(cluster.paths == ["/api/v1/namespaces/shop"])
  }

  @Test func requestsThatAreSafeToRepeatSurviveAPassingFailure() throws {
    let mount = try MountedFixture(
      cluster, ["allowed_kubernetes_namespaces": "shop", "service_account_name": "deployer"])
    cluster.state.withLock { $0.outages = 1 }
    #expect(try mount.call(.update, "creds/app").status == 200)

    try mount.call(
      .update, "roles/new", ["allowed_kubernetes_namespaces": "shop", "kubernetes_role_name": "list-pods"])
    var lease = try #require(try mount.call(.update, "creds/new").lease)
    lease.issued = mount.now.withLock { $0 }
    cluster.state.withLock { $0.outages = 1 }
    try mount.engine.revoke(lease)
    #expect(cluster.paths == ["/api/v1/namespaces/shop"])
  }

  @Test func anEmptyHostIsAcceptedOutsideOfAPodUntilATokenIsNeeded() throws {
    let mount = try MountedFixture(
      cluster, ["allowed_kubernetes_namespaces": "shop", "service_account_name": "deployer"])
    #expect(try mount.call(.update, "config", ["disable_local_ca_jwt": true]).status == 400)
    #expect(try mount.call(.update, "config", ["kubernetes_host": ""]).status == 204)
    let response = try mount.call(.update, "creds/app")
    #expect(response.status == 400 && response.error.hasPrefix("kubernetes_host is not set"))
    try mount.call(.delete, "config")
    #expect(try mount.call(.update, "creds/app").status == 400)
  }

  @Test func aWriteOfTheConfigurationKeepsTheTokenUnlessItIsEmptied() throws {
    let mount = try MountedFixture(
      cluster, ["allowed_kubernetes_namespaces": "shop", "service_account_name": "deployer"])
    try mount.call(.update, "config", ["kubernetes_host": "https://k8s"])
    #expect(try mount.call(.read, "config/details").data?["service_account_jwt_set"] == true)
    try mount.call(.update, "config", ["kubernetes_host": "https://k8s", "service_account_jwt": ""])
    #expect(try mount.call(.read, "config/details").data?["service_account_jwt_set"] == false)
  }

  @Test func anObjectWithTheSameNameStays() throws {
    let mount = try MountedFixture(
      cluster,
      ["allowed_kubernetes_namespaces": "shop", "kubernetes_role_name": "r", "name_template": "{{.RoleName}}"])
    #expect(try mount.call(.update, "creds/app").status == 200)
    let paths = cluster.paths
    #expect(try mount.call(.update, "creds/app").error == "AlreadyExists")
    #expect(cluster.paths == paths)
  }

  @Test func namespacesAreLimited() throws {
    let mount = try MountedFixture(
      cluster,
      ["allowed_kubernetes_namespace_selector": "matchLabels: {team: web}", "service_account_name": "deployer"])
    #expect(try mount.call(.update, "creds/app", ["kubernetes_namespace": "shop"]).status == 200)
    #expect(try mount.call(.update, "creds/app", ["kubernetes_namespace": "other"]).status == 400)
    #expect(try mount.call(.update, "creds/app").status == 400)
  }

  @Test func namesOfDisplayNamesAreValid() throws {
    let name = try ObjectNames(template: "").name(
      displayName: "Ann_Ö", role: "Team_A", now: Timestamp(seconds: 5), random: .seeded(1))
    #expect(name.hasPrefix("v-ann----team-a-5-"))
    #expect(name.utf8.allSatisfy { (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || $0 == 0x2D })
  }
}
