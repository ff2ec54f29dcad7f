internal import JSONText
package import Primitives

/// What a trace shows of one request. It has neither the path nor any other text of the client, because paths contain
/// the names of secrets.
package struct RequestSpan: Sendable {
  package var method: String
  /// The path with placeholders, such as `/v1/{mount}/data/{path}`. Empty if no route matches the path.
  package var route: String
  package var status: Int
  /// Such as `kv`. Empty if the path belongs to no mount.
  package var mountType: String
  package var mountAccessor: String
  package var requestID: String
  package var start: Timestamp
  package var duration: TimeSpan

  package init(
    method: String, route: String, status: Int, mountType: String, mountAccessor: String, requestID: String,
    start: Timestamp, duration: TimeSpan
  ) {
    self.method = method
    self.route = route
    self.status = status
    self.mountType = mountType
    self.mountAccessor = mountAccessor
    self.requestID = requestID
    self.start = start
    self.duration = duration
  }
}

/// A span with its place in a trace.
struct PlacedSpan: Sendable {
  let span: RequestSpan
  let trace: String
  let id: String
  /// Empty for the first span of a trace.
  let parent: String

  private static let serverKind: Int64 = 2
  private static let errorCode: Int64 = 2

  /// As OTLP has it. 64-bit numbers are strings there.
  var json: JSONValue {
    let attributes = [
      ("http.request.method", span.method), ("http.route", span.route), ("coffer.mount.type", span.mountType),
      ("coffer.mount.accessor", span.mountAccessor), ("coffer.request.id", span.requestID),
    ]
    var object: JSONObject = [
      "traceId": .string(trace), "spanId": .string(id),
      "name": .string(span.route.isEmpty ? span.method : "\(span.method) \(span.route)"),
      "kind": .int(Self.serverKind),
      "startTimeUnixNano": .string(String(span.start.nanoseconds)),
      "endTimeUnixNano": .string(String((span.start + span.duration).nanoseconds)),
      "attributes": .array(
        attributes.filter { !$0.1.isEmpty }.map { OTLP.attribute($0.0, $0.1) }
          + [["key": "http.response.status_code", "value": ["intValue": .string(String(span.status))]]]),
    ]
    if !parent.isEmpty { object["parentSpanId"] = .string(parent) }
    // Refusals are not errors of the server.
    if span.status >= 500 { object["status"] = ["code": .int(Self.errorCode)] }
    return .object(object)
  }
}

/// The JSON encoding of OpenTelemetry's protocol.
enum OTLP {
  static func attribute(_ name: String, _ value: String) -> JSONValue {
    ["key": .string(name), "value": ["stringValue": .string(value)]]
  }

  static func document(_ spans: [PlacedSpan], resource: [(name: String, value: String)], version: String) -> [UInt8] {
    let document: JSONObject = [
      "resourceSpans": [
        [
          "resource": ["attributes": .array(resource.map { attribute($0.name, $0.value) })],
          "scopeSpans": [
            ["scope": ["name": "coffer", "version": .string(version)], "spans": .array(spans.map(\.json))]
          ],
        ]
      ]
    ]
    return JSONText(document).bytes
  }
}
