import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import ServerMetrics
import Testing
import Tracing

@testable import Kernel

struct RequestTraceTests {
  /// Performs the request and returns what the collector receives about it.
  private func trace(_ server: TestServer, _ request: InboundRequest) throws -> String {
    let collector = ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in OutboundResponse(status: 200) }
    let settings = try #require(
      try TracingSettings(endpoint: "http://collector.test", variables: [:], hostname: "node1"))
    let tracer = Tracer(
      settings, version: "1", http: collector, random: .seeded(1), log: server.node.log, metrics: MetricsRegistry())
    let state = try #require(server.node.state)
    let exchange = Exchange(node: server.node, state: state, request: request)
    exchange.trace(exchange.run(), tracer)
    tracer.start()
    tracer.stop()
    return String(decoding: try #require(collector.requests.first?.body), as: UTF8.self)
  }

  @Test func namesTheRouteButNoSecret() throws {
    let server = try TestServer()
    server.enable("payroll", "kv")
    let written = try trace(
      server, server.request(.update, "payroll/alice", #"{"salary":"topsecret"}"#, token: server.root))
    #expect(written.contains(#""name":"PUT /v1/{mount}/{path}""#), "\(written)")
    #expect(written.contains(#"{"key":"coffer.mount.type","value":{"stringValue":"kv"}}"#))
    #expect(written.contains(#"{"intValue":"204"}"#))
    for text in ["payroll", "alice", "salary", "topsecret", server.root] { #expect(!written.contains(text), "\(text)") }
  }

  @Test func showsFixedPathsAndRefusals() throws {
    let server = try TestServer()
    let refused = try trace(server, server.request(.read, "sys/policies/acl/board", "", token: "wrong"))
    #expect(refused.contains(#""name":"GET /v1/sys/policies/acl/{name}""#), "\(refused)")
    #expect(refused.contains(#"{"intValue":"403"}"#) && !refused.contains("board"))
    let unknown = try trace(server, server.request(.list, "nowhere/", "", token: server.root))
    #expect(unknown.contains(#""name":"LIST""#) && !unknown.contains("nowhere"), "\(unknown)")
  }
}
