import EngineFixture
import HTTPClientAPI
import Primitives
import Testing

@testable import Client

/// Responds in this order, and then with errors.
private func script(_ responses: OutboundResponse..., error: HTTPClientError.Kind = .tls) -> ScriptedHTTPClient {
  let left = Locked(responses)
  return ScriptedHTTPClient { _ throws(HTTPClientError) in
    let next = left.withLock { $0.isEmpty ? nil : $0.removeFirst() }
    guard let next else { throw HTTPClientError(error, "no answer") }
    return next
  }
}

private func client(_ http: ScriptedHTTPClient, _ address: String = "http://a:1") throws -> APIClient {
  var configuration = ClientConfiguration(address: try ServerAddress(address))
  configuration.token = "t"
  return APIClient(configuration, http: http, random: .seeded(1)) { _ in }
}

@Suite struct APIClientTests {
  @Test func standbysSendToTheActiveNode() throws {
    let http = script(
      OutboundResponse(status: 307, headers: [("Location", "http://b:2/v1/x?y=z")]),
      OutboundResponse(status: 200, body: Array(#"{"data":{"a":1}}"#.utf8)))
    let secret = try client(http).put("x", ["k": "v"])
    #expect(secret?.data?["a"] == 1)
    #expect(http.requests.map(\.url) == ["http://a:1/v1/x", "http://b:2/v1/x?y=z"])
    #expect(http.requests.allSatisfy { $0.body == Array(#"{"k":"v"}"#.utf8) && $0.method == "PUT" })
    #expect(http.requests[1].headers.contains { $0.name == "X-Vault-Token" && $0.value == "t" })
  }

  @Test func redirectsNeverLeaveTLSAndNeverChain() throws {
    let down = script(OutboundResponse(status: 307, headers: [("Location", "http://b:2/v1/x")]))
    #expect(throws: APIError.self) { try client(down, "https://a:1").read("x") }
    #expect(down.requests.count == 1)
    let loop = script(
      OutboundResponse(status: 307, headers: [("Location", "/v1/y")]),
      OutboundResponse(status: 307, headers: [("Location", "/v1/x")]))
    _ = try? client(loop).read("x")
    #expect(loop.requests.count == 2)
  }

  @Test func onlyErrorsThatMayPassAreRetried() throws {
    for (error, count) in [(HTTPClientError.Kind.tls, 1), (.invalidRequest, 1), (.unreachable, 3), (.timeout, 3)] {
      let http = script(error: error)
      #expect(throws: APIError.self) { try client(http).read("x") }
      #expect(http.requests.count == count)
    }
  }

  @Test func limitsAndWays() throws {
    let http = script(OutboundResponse(status: 204), OutboundResponse(status: 200, body: [65]))
    var client = try client(http, "unix:///run/coffer.sock")
    client.configuration.timeout = .seconds(7)
    client.configuration.tls.certificateFile = "c.pem"
    _ = try client.read("x")
    var received: [UInt8] = []
    _ = try client.raw(APIRequest("GET", "x")) { piece in
      received += piece
      return true
    }
    #expect(received == [65])
    #expect(http.requests.map(\.limits.total) == [.seconds(7), nil], "streams last as long as the server sends")
    #expect(http.requests.allSatisfy { $0.unixSocket == "/run/coffer.sock" && $0.url == "http://localhost/v1/x" })
    #expect(http.requests.allSatisfy { $0.limits.connect == .seconds(7) && $0.tls.certificateFile == "c.pem" })
  }

  @Test func answersWithoutEnvelopeAreData() throws {
    let http = script(
      OutboundResponse(status: 200, body: Array(#"{"initialized":true}"#.utf8)),
      OutboundResponse(status: 200, body: Array(#"{"errors":["x"]}"#.utf8)), OutboundResponse(status: 200, body: [10]),
      OutboundResponse(status: 200, body: Array("[]".utf8)))
    let client = try client(http)
    #expect(try client.read("sys/init")?.data?["initialized"] == true)
    #expect(throws: APIError.self) { try client.put("x", nil) }
    #expect(throws: APIError.self) { try client.put("x", nil) }
    #expect(throws: APIError.self) { try client.read("x") }
  }

  @Test(arguments: [
    (404, ""), (404, "404 page not found"), (404, #"{"message":"no route"}"#), (404, #"{"errors":[{"code":1}]}"#),
    (404, "{}"), (404, #"{"message":"no route","request_id":"1"}"#), (200, ""), (200, #"{"errors":["x"]}"#), (303, ""),
  ])
  func aProxysAnswerProvesNoAbsence(status: Int, body: String) throws {
    let response = OutboundResponse(status: status, body: Array(body.utf8))
    let client = try client(script(response, response, response))
    #expect(throws: APIError.self) { try client.read("x") }
    #expect(throws: APIError.self) { try client.list("x") }
    #expect(throws: APIError.self) { try client.mount(of: "x") }
  }

  @Test(arguments: [#"{"errors":[]}"#, #"{"errors":["no handler"]}"#])
  func theServersAnswerProvesAbsence(body: String) throws {
    #expect(try client(script(OutboundResponse(status: 404, body: Array(body.utf8)))).read("x") == nil)
  }

  @Test func wrappingAlwaysHasATime() throws {
    let http = script(OutboundResponse(status: 204), OutboundResponse(status: 204))
    let client = try client(http)
    _ = try client.put("sys/wrapping/wrap", ["a": "b"])
    _ = try client.put("other", ["a": "b"])
    #expect(http.requests.map { $0.headers.first { $0.name == "X-Vault-Wrap-TTL" }?.value } == ["5m", nil])
  }
}
