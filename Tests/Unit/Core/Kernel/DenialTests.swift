import AccessPolicy
import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

struct DenialTests {
  private func denied(_ server: TestServer, _ operation: EngineAPI.Operation, _ path: String, token: String)
    -> WireResponse
  {
    RequestPipeline(node: server.node).handle(server.request(operation, path, #"{"k":"topsecret"}"#, token: token))
  }

  private func requestID(_ wire: WireResponse) -> String? {
    wire.headers.first { $0.name == "X-Vault-Request-Id" }?.value
  }

  @Test func deniedRequestIsExplainedByItsID() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    try server.policy("p", "path \"secret/*\" {\n  capabilities = [\"read\"]\n}\n")
    let token = try server.token(["p"])
    let wire = denied(server, .update, "secret/a", token: token)
    #expect(wire.status == 403)
    #expect(TestServer.response(wire).text == #"{"errors":["1 error occurred:\n\t* permission denied\n\n"]}"# + "\n")
    let id = try #require(requestID(wire))
    let response = server.send(.read, "sys/policies/explain/\(id)")
    #expect(response.status == 200)
    #expect(response.data["path"] == "secret/a")
    // The path does not exist yet, so this was a create.
    #expect(response.data["operation"] == "create")
    #expect(response.data["policies"] == ["p"])
    #expect(response.data["policies_changed"] == false)
    let explanation = response.data["explanation"]
    #expect(explanation?["allowed"] == false)
    #expect(explanation?["rules"]?.arrayValue?.first?["from"]?.arrayValue?.first?["line"] == 1)
    #expect(explanation?["missing"]?.arrayValue?.first?["name"] == "create")
    #expect(explanation?["smallest_rule"]?.stringValue?.contains("\"create\"") == true)
    #expect(!response.text.contains("topsecret"))
    #expect(!response.text.contains(token))

    try server.policy("p", "path \"secret/*\" {\n  capabilities = [\"read\", \"create\"]\n}\n")
    let later = server.send(.read, "sys/policies/explain/\(id)")
    #expect(later.data["policies_changed"] == true)
    #expect(later.data["explanation"]?["allowed"] == true)
  }

  @Test func everyCauseIsExplained() throws {
    let server = try TestServer()
    let none = try #require(requestID(denied(server, .read, "sys/mounts", token: "")))
    let unknown = try #require(requestID(denied(server, .read, "sys/mounts", token: "hvs.wrong")))
    let weak = try server.token(["absent"])
    let rule = try #require(requestID(denied(server, .read, "sys/mounts", token: weak)))
    let head = try #require(requestID(denied(server, .header, "sys/mounts", token: weak)))
    try server.policy("almost", "path \"sys/seal\" {\n  capabilities = [\"update\"]\n}\n")
    let sudo = try #require(requestID(denied(server, .update, "sys/seal", token: try server.token(["almost"]))))
    func reason(_ id: String) -> JSONValue? { server.send(.read, "sys/policies/explain/\(id)").data["reason"] }
    #expect(reason(none) == "the request had no token")
    #expect(reason(unknown) == "the token is invalid: it does not exist, has expired, or was revoked")
    #expect(reason(rule) == "no rule matches the path")
    #expect(reason(head) == "no policy can allow this operation")
    #expect(reason(sudo) == "the path is protected, and the rule that decides does not grant \"sudo\"")
    #expect(server.send(.list, "sys/policies/explain/").data["keys"]?.arrayValue?.count == 5)
  }

  @Test func explanationsNeedSudo() throws {
    let server = try TestServer()
    try server.policy(
      "nearly", "path \"sys/policies/explain*\" {\n  capabilities = [\"read\", \"update\", \"list\"]\n}\n")
    let token = try server.token(["nearly"])
    let id = try #require(requestID(denied(server, .read, "sys/mounts", token: token)))
    #expect(server.send(.read, "sys/policies/explain/\(id)", token: token).status == 403)
    #expect(server.send(.list, "sys/policies/explain", token: token).status == 403)
    let body = #"{"policies":["nearly"],"operation":"read","path":"a"}"#
    #expect(server.send(.update, "sys/policies/explain", body, token: token).status == 403)
    #expect(server.send(.update, "sys/policies/explain-self", body, token: token).status == 200)
  }

  @Test func explanationMatchesTheDecision() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    try server.policy("p", "path \"secret/+/b\" {\n  capabilities = [\"read\", \"update\"]\n}\n")
    let token = try server.token(["p"])
    let questions: [(EngineAPI.Operation, String)] = [
      (.read, "secret/a/b"), (.list, "secret/a"), (.delete, "secret/a/b"), (.read, "sys/seal"),
    ]
    for (operation, path) in questions {
      let body = #"{"token":"\#(token)","operation":"\#(operation.rawValue)","path":"\#(path)"}"#
      let explained = server.send(.update, "sys/policies/explain", body).data["allowed"]
      let done = server.send(operation, path, token: token).status != 403
      #expect(explained == .bool(done), "\(operation) \(path)")
    }
    func ask(_ body: String) -> TestResponse { server.send(.update, "sys/policies/explain", body) }
    #expect(ask(#"{"policies":"root","operation":"delete","path":"x"}"#).data["root"] == true)
    #expect(
      ask(#"{"policies":"p","operation":"read","path":"sys/health"}"#).data["reason"]
        == "the path works without a token")
    #expect(ask(#"{"policies":"p","operation":"update","path":"sys/seal"}"#).data["sudo_required"] == true)
    #expect(ask(#"{"policies":"p","operation":"update","path":"secret/a/b"}"#).warnings?.count == 1)
    for body in [
      "{}", #"{"policies":"p"}"#, #"{"policies":"p","operation":"read"}"#,
      #"{"policies":"p","operation":"x","path":"a"}"#,
      #"{"policies":"p","token":"t","operation":"read","path":"a"}"#, #"{"token":"t","operation":"read","path":"a"}"#,
      #"{"accessor":"t","operation":"read","path":"a"}"#,
      #"{"policies":"p","operation":"read","path":"a","parameters":1}"#,
    ] {
      #expect(ask(body).status == 400, "\(body)")
    }
  }

  /// Clients without a token cannot displace the denials of other clients.
  @Test func logIsLimitedAndAnonymousRequestsDoNotDisplaceOthers() {
    let log = DenialLog(capacity: 4, anonymousCapacity: 2)
    func denial(_ number: Int, _ cause: Denial.Cause) -> Denial {
      Denial(
        id: "\(number)", time: Timestamp(seconds: Int64(number)), operation: .read, path: "", remoteAddress: "",
        cause: cause, needsSudo: false, wrapTTL: nil, displayName: "", accessor: "", entityID: "", policies: [],
        policyGeneration: 0)
    }
    for number in 0..<6 { log.add(denial(number, .policies(.noRule))) }
    for number in 6..<100 { log.add(denial(number, .noToken)) }
    #expect(log.all.map(\.id) == ["99", "98", "5", "4", "3", "2"])
    #expect(log.denial("1") == nil)
    #expect(log.denial("2") != nil)
  }
}
