import HTTPClient
import HTTPServer
import HTTPServerFixture
import JSONText
import Primitives
import ServerLogging
import ServerMetrics
import SocketFixture
import Testing

@testable import Tracing

private let trace = "4bf92f3577b34da6a3ce929d0e0e4736"
private let caller = "00f067aa0ba902b7"

@Suite struct TracerTests {
  private let metrics = MetricsRegistry()

  private func tracer(_ port: UInt16, _ variables: StringMap<String> = [:]) throws -> Tracer {
    let settings = try #require(
      try TracingSettings(endpoint: "http://127.0.0.1:\(port)", variables: variables, hostname: "node1"))
    return Tracer(
      settings, version: "1.2.3", http: CurlHTTPClient(variables: [:]), random: .seeded(1),
      log: LogSink(format: .standard, level: .info, output: { _ in }).logger("traces"), metrics: metrics)
  }

  private func span(_ status: Int = 200) -> RequestSpan {
    RequestSpan(
      method: "GET", route: "/v1/{mount}/data/{path}", status: status, mountType: "kv", mountAccessor: "kv_1",
      requestID: "r1", start: Timestamp(seconds: 1_700_000_000), duration: .milliseconds(5))
  }

  private func names(_ value: JSONValue) -> [String] { value.objectValue?.members.map(\.name) ?? [] }

  private var dropped: Double { metrics.counter("vault.traces.dropped_spans").total }

  @Test func sendsSpansInTheBackground() throws {
    let received = Locked<[HTTPRequest]>([])
    let collector = try LiveServer { request in
      received.withLock { $0.append(request) }
      return HTTPResponse(status: 200, body: .bytes(Array("{}".utf8)))
    }
    let tracer = try tracer(UInt16(collector.port), ["OTEL_EXPORTER_OTLP_HEADERS": "api-key=k"])
    tracer.record(traceparent: "00-\(trace)-\(caller)-01", span())
    tracer.record(traceparent: "invalid", span(503))
    tracer.record(traceparent: "00-\(trace)-\(caller)-00", span())
    tracer.start()
    tracer.stop()
    let request = try #require(received.withLock { $0 }.first)
    #expect(request.path == "/v1/traces" && request.method == "POST" && request.headers["api-key"] == "k")
    #expect(request.headers["content-type"] == "application/json")
    let group = try JSONParser.parse(request.body)["resourceSpans"]?.arrayValue?.first
    #expect(
      group?["resource"]?["attributes"]?.arrayValue?.first
        == ["key": "service.name", "value": ["stringValue": "coffer"]])
    // The caller did not record the third one.
    let spans = group?["scopeSpans"]?.arrayValue?.first?["spans"]?.arrayValue ?? []
    #expect(spans.count == 2)
    let first = try #require(spans.first)
    #expect(first["traceId"]?.stringValue == trace && first["parentSpanId"]?.stringValue == caller)
    #expect(first["name"]?.stringValue == "GET /v1/{mount}/data/{path}" && !names(first).contains("status"))
    #expect(first["startTimeUnixNano"]?.stringValue == "1700000000000000000")
    #expect(first["endTimeUnixNano"]?.stringValue == "1700000000005000000")
    #expect(
      first["attributes"]?.arrayValue?.contains(["key": "http.response.status_code", "value": ["intValue": "200"]])
        == true)
    let second = try #require(spans.last)
    #expect(second["traceId"]?.stringValue?.utf8.count == 32 && second["traceId"] != first["traceId"])
    #expect(!names(second).contains("parentSpanId") && second["status"]?["code"]?.int64Value == 2)
    #expect(dropped == 0)
  }

  @Test func dropsSpansIfTheCollectorHangs() throws {
    let hanging = try LoopbackServer()
    let tracer = try tracer(hanging.port, ["OTEL_EXPORTER_OTLP_TIMEOUT": "50"])
    tracer.record(traceparent: nil, span())
    #expect(!tracer.sendWaiting())
    #expect(dropped == 1)
  }

  @Test func dropsSpansIfTheQueueIsFull() throws {
    let hanging = try LoopbackServer()
    let tracer = try tracer(hanging.port)
    for _ in 0..<SpanQueue.capacity + 3 { tracer.record(traceparent: nil, span()) }
    #expect(dropped == 3)
  }

  @Test func recordsAPartOfTheTraces() throws {
    let hanging = try LoopbackServer()
    let tracer = try tracer(
      hanging.port, ["OTEL_TRACES_SAMPLER": "parentbased_traceidratio", "OTEL_TRACES_SAMPLER_ARG": "0.25"])
    let count = Locked(0)
    func counted() -> RequestSpan {
      count.withLock { $0 += 1 }
      return span()
    }
    for _ in 0..<1000 { tracer.record(traceparent: nil, counted()) }
    #expect((200...300).contains(count.withLock { $0 }))
  }
}
