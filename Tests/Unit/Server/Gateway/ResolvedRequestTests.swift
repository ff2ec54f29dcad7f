import HTTPServer
import JSONText
import Primitives
import Testing

@testable import Gateway

struct ResolvedRequestTests {
  private func arrived(_ request: HTTPRequest, _ behaviour: ListenerBehaviour) throws -> ResolvedRequest {
    let carrier = HTTPRequest(
      method: "POST", path: "/forward", body: request.body, remoteAddress: "10.9.9.9", isTLS: true,
      clientCertificates: [[9]])
    return try #require(ResolvedRequest(envelope: ResolvedRequest(request, behaviour).envelope, carrier: carrier))
  }

  private func trustingProxy() throws -> ListenerBehaviour {
    var behaviour = ListenerBehaviour()
    behaviour.forwarding = ForwardingSettings(
      authorised: [try #require(AddressBlock("10.0.0.1/32"))], rejectsUnauthorised: false)
    behaviour.forwarding.clientCertificateHeader = ClientCertificateHeader(name: "x-cert", decoders: [.base64])
    return behaviour
  }

  @Test(arguments: ["10.0.0.1", "10.0.0.2"]) func theLeaderSeesWhatTheListenerHasResolved(peer: String) throws {
    let sent = HTTPRequest(
      method: "LIST", path: "/v1/kv/x#y/../\"z", query: "a=#",
      headers: HTTPHeaders([("x-forwarded-for", "203.0.113.7:4711"), ("x-cert", "AQI=")]), body: [1],
      remoteAddress: peer, remotePort: 5, isTLS: true, protocolName: "HTTP/2.0", clientCertificates: [[7]])
    let request = try arrived(sent, trustingProxy()).request
    #expect([request.method, request.path, request.query] == [sent.method, sent.path, sent.query])
    #expect(request.protocolName == "HTTP/2.0" && request.body == [1])
    let isProxy = peer == "10.0.0.1"
    #expect(request.remoteAddress == (isProxy ? "203.0.113.7" : peer) && request.remotePort == (isProxy ? 4711 : 5))
    #expect(request.clientCertificates == (isProxy ? [[1, 2]] : [[7]]))
    #expect((request.headers["x-cert"] != nil) == isProxy)
  }

  @Test func theRulesOfTheLeadersListenerPlayNoPart() throws {
    let front = try Front()
    var ofLeader = try trustingProxy()
    ofLeader.servesOnlyMetrics = true
    let leader = HTTPGateway(node: front.node, listeners: [ofLeader])
    let write = HTTPRequest(
      method: "POST", path: "/v1/secret/b", headers: HTTPHeaders([("x-vault-token", front.root)]),
      body: Array(#"{"a":"12345"}"#.utf8), remoteAddress: "10.0.0.1")
    func status(_ change: (inout ListenerBehaviour) -> Void) throws -> Int {
      var ofStandby = ListenerBehaviour()
      change(&ofStandby)
      return leader.handle(try arrived(write, ofStandby)).status
    }
    #expect(try status { _ in } == 204)
    #expect(try status { $0.requiresRequestHeader = true } == 412)
    #expect(try status { $0.maxTokenBytes = 4 } == 400)
    #expect(try status { $0.jsonLimits.stringBytes = 4 } >= 400)
  }

  @Test(arguments: ["", "!", Base64.encode(Array(#"{"method":"GET"}"#.utf8))])
  func aMalformedEnvelopeIsRefused(envelope: String) {
    #expect(ResolvedRequest(envelope: envelope, carrier: HTTPRequest(method: "POST", path: "/forward")) == nil)
  }
}
