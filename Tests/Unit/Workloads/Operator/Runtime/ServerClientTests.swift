import EngineFixture
import HTTPClientAPI
import Primitives
import Testing

@testable import KubernetesOperator
@testable import Reconciliation

@Suite struct ServerClientTests {
  private func kind(_ status: Int, _ body: String) -> String {
    let http = ScriptedHTTPClient([.init("GET", "https://vault/v1/secret/data/a", .json(body, status: status))])
    let call = ServerClient.Call(
      connection: ServerConnection(address: "https://vault"), method: "GET", path: "secret/data/a")
    do throws(ServerError) { _ = try ServerClient(http: http).send(call) } catch {
      switch error {
      case .absent: return "absent"
      case .refused: return "refused"
      case .unrecognized: return "unrecognized"
      default: return "other"
      }
    }
    return "success"
  }

  @Test func onlyTheServersOwnAnswerProvesAbsence() {
    #expect(kind(404, #"{"errors":[]}"#) == "absent")
    #expect(kind(404, #"{"lease_id":"","data":{"data":null,"metadata":{"version":1,"destroyed":true}}}"#) == "absent")
    #expect(kind(404, #"{"errors":["no handler for route"]}"#) == "refused")
    #expect(kind(404, #"{"lease_id":"","data":null,"warnings":["Invalid path for a versioned engine"]}"#) == "refused")
  }

  @Test(arguments: [
    "", "404 page not found", "<html></html>", "{}", "[]", "null", #"{"message":"no Route matched"}"#,
    #"{"errors":[{"code":404}]}"#, #"{"errors":[],"message":"no route"}"#, #"{"errors":null}"#, #"{"data":null}"#,
  ])
  func responsesOfOthersProveNothing(body: String) {
    for status in [200, 302, 400, 403, 404, 500] { #expect(kind(status, body) == "unrecognized") }
  }
}
