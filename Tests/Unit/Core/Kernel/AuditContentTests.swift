import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

/// What callers can bring into the audit log.
struct AuditContentTests {
  private let server: TestServer
  private var log: String { server.auditDevice.text }
  private var lastRequest: JSONValue { server.auditDevice.entries.last?["request"] ?? .null }

  init() throws {
    server = try TestServer()
    #expect(server.send(.update, "sys/audit/tape", #"{"type":"tape"}"#).status == 204)
  }

  @Test func hashesNumbersInSecrets() throws {
    server.enable("old", "kv")
    server.enable("kv", "kv", options: #"{"version":"2"}"#)
    let secret = #"{"pin":481516234299,"more":{"pins":[481516234299]}}"#
    for (path, body) in [("old/a", secret), ("cubbyhole/a", secret), ("kv/data/a", #"{"data":\#(secret)}"#)] {
      server.send(.update, path, body)
      let wrapping = server.send(.read, path, wrap: .seconds(60)).json["wrap_info"]?["token"]?.stringValue
      let token = try #require(wrapping)
      #expect(server.send(.update, "sys/wrapping/unwrap", token: token).text.contains("481516234299"))
      #expect(server.send(.read, path).text.contains("481516234299"))
    }
    #expect(!log.contains("481516234299"))
    #expect(server.auditDevice.entries.last?["response"]?["data"]?["metadata"]?["version"] == 1)
  }

  @Test func aRefusalDoesNotQuoteTheRequest() throws {
    let exchange = Exchange(
      node: server.node, state: try #require(server.node.state), request: server.request(.read, "a"))
    for status in [400, 403, 404, 429, 500] {
      let refusal = EngineError(status: status, messages: ["MARKED"])
      let record = RequestRecord(exchange, broker: exchange.state.audit.broker)
      try record.request(refusal: refusal)
      try record.response(Outcome(failure: refusal))
      #expect(server.auditDevice.entries.last?["error"] != nil)
    }
    #expect(!log.contains("MARKED"))
  }

  @Test func aStrangerAddsLittle() throws {
    let ann = try server.person("ann")
    server.send(.update, "identity/entity/id/\(ann.entity)", #"{"disabled":true}"#)
    let long = String(repeating: "\"", count: 5000)
    let headers: StringMap<[String]> = [
      "user-agent": Array(repeating: long, count: 9), "correlation-id": [long, long],
    ]
    let numbers = #"{"name":"x","n":[\#(String(repeating: "1,", count: 4000))1]}"#
    let names = #"{"name":"x","\#(String(repeating: "n", count: 20_000))":true}"#
    for token in ["", "wrong", ann.token] {
      for path in ["cubbyhole/" + long, "auth/badge/login"] {
        for body in [numbers, names] {
          let before = log.utf8.count
          server.send(.update, path, body, token: token, headers: headers)
          #expect(log.utf8.count - before < 8192)
          #expect(lastRequest["data"] == nil && lastRequest["data_size"] == .int(Int64(body.utf8.count)))
        }
      }
    }
  }

  @Test func recordsTheFieldsOfALoginButOnlyAHashOfARefusedBody() throws {
    _ = try server.person("ann")
    server.send(.update, "auth/badge/login", #"{"name":"ann"}"#, token: "")
    #expect(lastRequest["data"]?["name"] != nil && lastRequest["data_hash"] == nil)
    let hash = server.send(.update, "sys/audit-hash/tape", #"{"input":"{ }"}"#).data["hash"]
    server.send(.update, "cubbyhole/a", "{ }", token: "")
    #expect(hash != nil && lastRequest["data_hash"] == hash && lastRequest["path"] == "cubbyhole/a")
  }

  @Test func keepsThePathAsItWasSent() throws {
    server.enable("old", "kv")
    server.send(.update, "sys/mounts/old/tune", #"{"trim_request_trailing_slashes":true}"#)
    server.send(.update, "old/a/", #"{"a":"b"}"#)
    #expect(lastRequest["path"] == "old/a" && lastRequest["request_uri"] == "/v1/old/a/")
    server.send(.list, "old")
    #expect(lastRequest["path"] == "old/" && lastRequest["request_uri"] == nil)
  }
}
