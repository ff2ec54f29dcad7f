import EngineFixture
import HTTPClientAPI
import JSONText
import KubernetesClient
import Primitives
import Testing

struct RequestTests {
  private let name = ObjectName(namespace: "shop", name: "db")
  private let url = server + "/api/v1/namespaces/shop/secrets/db"
  private let missing = ResourceType(group: "example.com", version: "v1", kind: "Thing", plural: "things")

  @Test func readsAnObject() throws {
    let http = ScriptedHTTPClient([.init("GET", url, .json(#"{"kind":"Secret","metadata":{"name":"db","uid":"u"}}"#))])
    #expect(try APIServerClient(http).get(.secret, name)?.uid == "u")
    let request = http.requests[0]
    #expect(request[header: "Authorization"] == "Bearer secret")
    #expect(request[header: "User-Agent"] == "coffer/1.2.3")
    #expect(request.limits.total == .seconds(30))
  }

  @Test func tellsAMissingObjectFromAMissingType() throws {
    let http = ScriptedHTTPClient([
      .init("GET", url, .status(404, "NotFound")),
      .init(
        "GET", server + "/apis/example.com/v1/namespaces/shop/things/db",
        OutboundResponse(status: 404, body: Array("404 page not found\n".utf8))),
    ])
    let client = APIServerClient(http)
    #expect(try client.get(.secret, name) == nil)
    let error = try refusal { _ = try client.get(missing, name) }
    #expect(error.isNotFound && !error.isMissingObject)
  }

  @Test func theResponseOfAProxyIsNeitherAnObjectNorAnEmptyList() {
    let http = ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in .json(#"{"status":"ok"}"#) }
    let client = APIServerClient(http)
    #expect(throws: KubernetesError.self) { _ = try client.get(.secret, name) }
    #expect(throws: KubernetesError.self) { _ = try client.list(.secret, namespace: nil, selector: "") }
  }

  @Test func readsErrorsWithTheirCauses() throws {
    let details = #","details":{"causes":[{"reason":"NamespaceTerminating","message":"x"}],"retryAfterSeconds":40}"#
    let http = ScriptedHTTPClient([
      .init("POST", server + "/api/v1/namespaces/shop/secrets", .status(403, "Forbidden", details))
    ])
    let error = try refusal {
      _ = try APIServerClient(http).create(.secret, KubernetesObject(.secret, name))
    }
    #expect(
      error
        == KubernetesError(
          status: 403, reason: "Forbidden", causes: ["NamespaceTerminating"], retryAfter: .seconds(40), "m"))
  }

  /// Anybody who may write a custom resource chooses such names.
  @Test(arguments: ["", ".", "..", "a/b", "a%2Fb", "a b", "\n"])
  func refusesNamesThatAddressSomethingElse(_ text: String) throws {
    let http = ScriptedHTTPClient([])
    let client = APIServerClient(http)
    #expect(throws: KubernetesError.self) { _ = try client.get(.secret, ObjectName(namespace: "shop", name: text)) }
    #expect(throws: KubernetesError.self) { _ = try client.get(.secret, ObjectName(namespace: text, name: "db")) }
    #expect(throws: KubernetesError.self) { _ = try client.list(.secret, namespace: text, selector: "") }
    #expect(http.requests.isEmpty)
  }

  @Test func readsAllPages() throws {
    let list = server + "/api/v1/secrets?labelSelector=app%3Dcoffer&limit=500"
    let http = ScriptedHTTPClient([
      .init(
        "GET", list,
        .json(#"{"metadata":{"resourceVersion":"7","continue":"a&b"},"items":[{"metadata":{"name":"a"}}]}"#)),
      .init(
        "GET", list + "&continue=a%26b",
        .json(#"{"metadata":{"resourceVersion":"7"},"items":[{"metadata":{"name":"b","managedFields":[{}]}}]}"#)),
    ])
    let (objects, version) = try APIServerClient(http).list(.secret, namespace: nil, selector: "app=coffer")
    #expect(objects.map(\.name.name) == ["a", "b"])
    #expect(objects.allSatisfy { $0.kind == "Secret" && $0.apiVersion == "v1" && $0.metadata["managedFields"] == nil })
    #expect(version == "7")
  }

  @Test func beginsAgainWhenTheRestOfAListHasExpired() throws {
    let list = server + "/api/v1/namespaces/shop/secrets?limit=500"
    let first = #"{"metadata":{"resourceVersion":"7","continue":"c"},"items":[{"metadata":{"name":"a"}}]}"#
    let http = ScriptedHTTPClient([
      .init("GET", list, .json(first)), .init("GET", list + "&continue=c", .status(410, "Expired")),
      .init("GET", list, .json(#"{"metadata":{"resourceVersion":"9"},"items":[{"metadata":{"name":"a"}}]}"#)),
    ])
    let (objects, version) = try APIServerClient(http).list(.secret, namespace: "shop", selector: "")
    #expect(objects.count == 1 && version == "9")
  }

  @Test func asksForSmallerPagesWhereOneIsTooLarge() throws {
    let list = server + "/api/v1/namespaces/shop/secrets?limit="
    let http = ScriptedHTTPClient([
      .init("GET", list + "500", failure: HTTPClientError(.tooLarge, "too large")),
      .init("GET", list + "62", .json(#"{"metadata":{"resourceVersion":"9"},"items":[]}"#)),
    ])
    #expect(try APIServerClient(http).list(.secret, namespace: "shop", selector: "").resourceVersion == "9")
  }

  @Test func waitsAsLongAsTheServerAsks() throws {
    var throttled = OutboundResponse.status(429, "TooManyRequests")
    throttled.headers.append((name: "Retry-After", value: "2"))
    let pauses = Locked<[TimeSpan]>([])
    let http = ScriptedHTTPClient([.init("GET", url, throttled), .init("GET", url, .json(#"{"metadata":{}}"#))])
    _ = try APIServerClient(http, pauses: pauses).get(.secret, name)
    #expect(pauses.withLock { $0 } == [.seconds(2)])

    let always = throttled
    let busy = ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in always }
    let error = try refusal { _ = try APIServerClient(busy).get(.secret, name) }
    #expect(error.retryAfter == .seconds(2) && busy.requests.count == 4)
  }

  @Test func sendsEachKindOfPatch() throws {
    let http = ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in .json(#"{"metadata":{}}"#) }
    let client = APIServerClient(http)
    let patches: [(KubernetesPatch, String)] = [
      (.merge(["a": 1]), "application/merge-patch+json"),
      (.strategicMerge(["a": 1]), "application/strategic-merge-patch+json"),
      (.json([["op": "remove", "path": "/a"]]), "application/json-patch+json"),
      (.apply(["a": 1], fieldManager: "coffer", force: true), "application/apply-patch+yaml"),
    ]
    for (patch, _) in patches { _ = try client.patch(.secret, name, patch, subresource: "") }
    #expect(http.requests.map { $0[header: "Content-Type"] } == patches.map(\.1))
    #expect(http.requests[3].url == url + "?fieldManager=coffer&force=true")
  }

  @Test func deletesOnlyTheExpectedObject() throws {
    let http = ScriptedHTTPClient([
      .init("DELETE", url, .json("{}")), .init("DELETE", url, .status(404, "NotFound")),
      .init("DELETE", url, .status(409, "Conflict")),
    ])
    let client = APIServerClient(http)
    try client.delete(.secret, name, uid: "u", resourceVersion: "5")
    #expect(http.requests[0].json?["preconditions"] == ["uid": "u", "resourceVersion": "5"])
    try client.delete(.secret, name, uid: "", resourceVersion: "")
    #expect(http.requests[1].json?["preconditions"] == nil)
    let error = try refusal {
      try client.delete(.secret, name, uid: "u", resourceVersion: "")
    }
    #expect(error.isConflict)
  }

  @Test func requestsATokenForAServiceAccount() throws {
    let account = server + "/api/v1/namespaces/shop/serviceaccounts/web/token"
    let http = ScriptedHTTPClient([
      .init("POST", account, .json(#"{"status":{"token":"t","expirationTimestamp":"2030-01-01T00:00:00Z"}}"#))
    ])
    let token = try APIServerClient(http).token(
      ObjectName(namespace: "shop", name: "web"), audiences: ["vault"], lifetime: .minutes(10))
    #expect(token.token.withBytes { Array($0) } == Array("t".utf8))
    #expect(token.expires == Timestamp(rfc3339: "2030-01-01T00:00:00Z"))
    #expect(http.requests[0].json?["spec"] == ["expirationSeconds": 600, "audiences": ["vault"]])
  }

  @Test func aReplicaThatIsNotTheLeaderSendsNothing() throws {
    let http = ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in .json(#"{"metadata":{}}"#) }
    let left = Locked(TimeSpan.seconds(4))
    let client = APIServerClient(http).limited { left.withLock { $0 } }
    _ = try client.get(.secret, name)
    #expect(http.requests[0].limits.total == .seconds(4))
    left.withLock { $0 = .zero }
    #expect(throws: KubernetesError.self) { _ = try client.get(.secret, name) }
    #expect(http.requests.count == 1)
  }
}
