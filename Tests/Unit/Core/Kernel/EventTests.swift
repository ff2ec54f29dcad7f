import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

struct EventTests {
  private let server: TestServer

  init() throws {
    server = try TestServer()
    server.enable("kvv2", "kv", options: #"{"version":"2"}"#)
  }

  private func write(_ path: String, _ operation: EngineAPI.Operation = .update) {
    let response = server.send(operation, "kvv2/\(path)", #"{"data":{"a":"1"},"versions":[1]}"#)
    #expect((200..<300).contains(response.status), "\(response.text)")
  }

  /// Subscribes and returns the stream; nil if the server refuses it.
  private func subscribe(
    _ type: String = "kv-v2/*", token: String? = nil, _ query: JSONObject = [:]
  ) -> (any MessageStream)? {
    let request = server.request(.read, "sys/events/subscribe/\(type)", token: token, query: query)
    let response = RequestPipeline(node: server.node).handle(request)
    guard case .messages(let stream) = response.body else { return nil }
    #expect(response.contentType == "application/x-ndjson")
    stream.start {}
    return stream
  }

  /// The next events in the form `TYPE PATH`, or the reason for the end.
  private func news(_ stream: (any MessageStream)?) -> [String] {
    switch stream?.next() {
    case .messages(let messages)?:
      messages.map { message in
        let data = (try? JSONParser.parse(message))?["data"]
        let path = data?["event"]?["metadata"]?["path"]?.stringValue ?? ""
        return "\(data?["event_type"]?.stringValue ?? "") \(path)"
      }
    case .end(_, let reason)?: ["end: \(reason)"]
    case .nothing?: []
    case nil: ["refused"]
    }
  }

  @Test func reportsChangesOfSecrets() {
    let stream = subscribe()
    write("data/shop")
    write("delete/shop")
    write("undelete/shop")
    write("destroy/shop")
    write("metadata/shop", .delete)
    // These change nothing.
    write("metadata/shop", .delete)
    #expect(server.send(.update, "kvv2/data/shop", #"{"data":{},"options":{"cas":7}}"#).status == 400)
    #expect(server.send(.read, "kvv2/data/shop").status == 404)
    #expect(
      news(stream) == [
        "kv-v2/data-write kvv2/data/shop", "kv-v2/delete kvv2/delete/shop", "kv-v2/undelete kvv2/undelete/shop",
        "kv-v2/destroy kvv2/destroy/shop", "kv-v2/metadata-delete kvv2/metadata/shop",
      ])
    #expect(news(stream) == [])
  }

  @Test func remindsOfAProblemOnceADayWhenSomebodyListens() throws {
    write("data/shop")
    _ = server.send(.update, "kvv2/metadata/shop", #"{"custom_metadata":{"rotation_interval":"1h"}}"#)
    func count(after time: TimeSpan) {
      server.clock.advance(time)
      server.node.gauges.collection.expedite()
      server.node.gauges.update()
    }
    let changes = subscribe()
    count(after: .hours(2))
    try server.policy("values", #"path "kvv2/data/*" { capabilities = ["read", "list"] }"#)
    let (stream, foreign) = (subscribe("rotation/*"), subscribe("*", token: try server.token(["values"])))
    let reminder = ["rotation/overdue kvv2/metadata/shop"]
    count(after: .minutes(1))
    #expect(news(stream) == reminder && news(changes) == [] && news(foreign) == [])
    count(after: .hours(23))
    #expect(news(stream) == [])
    count(after: .hours(1))
    #expect(news(stream) == reminder)
    // A new value that becomes overdue is another problem.
    server.send(.update, "kvv2/data/shop", #"{"data":{"another":"value"}}"#)
    count(after: .hours(2))
    #expect(news(stream) == reminder)
  }

  @Test func manyRemindersAreSpreadOverTime() {
    let reminders = Reminders()
    let counts = (0..<4).map { (minute: Int64) in
      let now = Timestamp(nanoseconds: 0) + .minutes(minute)
      return (0..<250).filter { reminders.isDue([String($0)], now: now) }.count
    }
    #expect(counts == [100, 100, 50, 0])
  }

  @Test func readIsEnoughForNamedPaths() throws {
    try server.policy("reader", #"path "kvv2/data/shop" { capabilities = ["read"] }"#)
    let token = try server.token(["reader"])
    let (named, unnamed) = (subscribe(token: token, ["path": "kvv2/data/shop"]), subscribe(token: token))
    #expect(news(subscribe(token: token, ["path": .strings(["kvv2/data/shop", "kvv2/data/other"])])) == ["refused"])
    #expect(news(subscribe(token: token, ["path": "kvv2/data/*"])) == ["refused"])
    write("data/shop")
    write("data/other")
    write("delete/shop")
    #expect(news(named) == ["kv-v2/data-write kvv2/data/shop", "kv-v2/delete kvv2/delete/shop"])
    #expect(news(unnamed) == [])
    // The rights are checked again, for each event and now and then.
    try server.policy("reader", #"path "kvv2/data/shop" { capabilities = ["update"] }"#)
    write("data/shop")
    #expect(news(named) == ["end: the token may no longer read all named paths"])
  }

  @Test func patternsNeedList() throws {
    try server.policy(
      "lister",
      """
      path "kvv2/data/*" { capabilities = ["read", "list"] }
      path "kvv2/data/hidden/*" { capabilities = ["deny"] }
      path "sys/events/subscribe/kv-v1/*" { capabilities = ["deny"] }
      """)
    let token = try server.token(["lister"])
    let (all, some) = (subscribe(token: token), subscribe(token: token, ["path": "kvv2/data/shop/*"]))
    for path in ["a", "hidden/a", "shop/a"] { write("data/\(path)") }
    #expect(news(all) == ["kv-v2/data-write kvv2/data/a", "kv-v2/data-write kvv2/data/shop/a"])
    #expect(news(some) == ["kv-v2/data-write kvv2/data/shop/a"])
    #expect(news(subscribe("kv-v1/*", token: token)) == ["refused"])
  }

  @Test func followsVaultsOwnRule() throws {
    let rule = """
      path "kvv2/data/shop/*" {
        capabilities = ["list", "subscribe"]
        subscribe_event_types = ["kv-v2/data-*"]
      }
      """
    try server.policy("without", rule)
    try server.policy("with", rule + #" path "sys/events/subscribe/*" { capabilities = ["read"] }"#)
    let (without, with) = (
      subscribe(token: try server.token(["without"])), subscribe(token: try server.token(["with"]))
    )
    write("data/shop/a")
    write("delete/shop/a")
    write("data/other")
    #expect(news(with) == ["kv-v2/data-write kvv2/data/shop/a"])
    #expect(news(without) == [])
  }

  @Test func endsWithTheToken() throws {
    try server.policy("reader", #"path "kvv2/*" { capabilities = ["read", "list"] }"#)
    let (revoked, expired) = (try server.token(["reader"]), try server.token(["reader"]))
    let streams = (subscribe(token: revoked), subscribe(token: expired))
    let wakes = Locked(0)
    streams.0?.start { wakes.withLock { $0 += 1 } }
    #expect(news(streams.0) == [])
    #expect(server.send(.update, "auth/token/revoke", #"{"token":"\#(revoked)"}"#).status == 204)
    #expect(wakes.withLock { $0 } == 1)
    write("data/shop")
    #expect(news(streams.0) == ["end: the token is no longer valid"])
    #expect(news(streams.1) == ["kv-v2/data-write kvv2/data/shop"])
    guard case .nothing(let time)? = streams.1?.next() else {
      Issue.record("the stream does not wait")
      return
    }
    #expect(time <= .hours(1))
    server.clock.advance(.hours(1))
    #expect(news(streams.1) == ["end: the token is no longer valid"])
  }

  @Test func endsWhenTheNodeIsSealedOrTheTimeIsOver() {
    let (endless, short) = (subscribe(), subscribe("*", ["timeout": "5s"]))
    server.clock.advance(.seconds(5))
    #expect(news(short) == ["end: "])
    server.node.lifecycle.seal()
    #expect(news(endless) == ["end: the server was sealed"])
  }

  @Test func limitsTheStreamsOfAToken() {
    var streams = (0..<32).map { _ in subscribe() }
    #expect(streams.allSatisfy { $0 != nil })
    #expect(server.send(.read, "sys/events/subscribe/*").status == 429)
    streams.removeLast()
    #expect(subscribe() != nil)
  }

  @Test func explainsInvalidRequests() throws {
    let response = server.send(.read, "sys/events/subscribe/*", query: ["filter": "path == x"])
    #expect(response.status == 400)
    #expect(response.errors?.first?.hasPrefix("invalid filter: unknown name \"path\"") == true)
    #expect(server.send(.read, "sys/events/subscribe/*", token: "").status == 403)
    #expect(server.send(.read, "sys/events/subscribe/*", token: try server.token(["default"], uses: 5)).status == 403)
    #expect(server.send(.read, "sys/events/subscribe/*", wrap: .seconds(60)).status == 400)
  }
}
