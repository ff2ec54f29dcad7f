internal import EngineAPI
package import HTTPServer
internal import JSONText
package import Primitives

/// A client's request after the node that received it has applied its listener's rules for proxies, together with the
/// listener's remaining rules. The leader processes it without consulting its own listeners, which may differ.
package struct ResolvedRequest: Sendable {
  /// The request with the client's own address and certificates, instead of a proxy's.
  package let request: HTTPRequest
  let rules: ListenerBehaviour
  /// Set if the leader must learn that this client has left. The forwarding node then hangs up, too.
  package var followedClient: ClientPresence?

  init(_ received: HTTPRequest, _ behaviour: ListenerBehaviour) throws(EngineError) {
    let proxies = behaviour.forwarding
    let client = try Forwarding.client(of: received, proxies)
    var headers = received.headers
    if let header = proxies.clientCertificateHeader, !Forwarding.isFromProxy(received, proxies) {
      headers = HTTPHeaders(headers.all.filter { $0.name != header.name })
    }
    request = received.with(
      headers: headers, remoteAddress: client.address, remotePort: client.port,
      clientCertificates: try Forwarding.clientCertificates(of: received, proxies) ?? [])
    rules = behaviour
  }

  package var maxDuration: TimeSpan { rules.maxRequestDuration }

  /// Everything except the body, as the value of one header field. So no HTTP library on the way parses or normalises
  /// the path and the client's fields.
  package var envelope: String {
    let limits = rules.jsonLimits
    let object: JSONObject = [
      "method": .string(request.method), "path": .string(request.path), "query": .string(request.query),
      "headers": .array(request.headers.all.map { .strings([$0.name, $0.value]) }),
      "address": .string(request.remoteAddress), "port": .int(request.remotePort), "tls": .bool(request.isTLS),
      "protocol": .string(request.protocolName),
      "certificates": .strings(request.clientCertificates.map { Base64.encode($0) }),
      "json_depth": .int(limits.depth), "json_string_bytes": .int(limits.stringBytes),
      "json_object_entries": .int(limits.objectEntries), "json_array_elements": .int(limits.arrayElements),
      "json_tokens": .int(limits.tokens), "max_nanoseconds": .int(rules.maxRequestDuration.nanoseconds),
      "max_token_bytes": .int(rules.maxTokenBytes), "checks_printable": .bool(rules.checksPrintable),
      "requires_request_header": .bool(rules.requiresRequestHeader),
      "hides_replication_status": .bool(rules.hidesReplicationStatus),
    ]
    return Base64.encode(JSONText(object).bytes)
  }

  /// Reads an `envelope`. Nil if any part is missing or malformed.
  /// - Parameter carrier: the request of the other node, which has the body.
  package init?(envelope: String, carrier: HTTPRequest) {
    struct Malformed: Error {}
    guard let object = try? JSONParser.parse(Base64.decode(envelope)).objectValue else { return nil }
    func required<T>(_ value: T?) throws -> T {
      guard let value else { throw Malformed() }
      return value
    }
    func text(_ name: String) throws -> String { try required(object[name]?.stringValue) }
    func flag(_ name: String) throws -> Bool { try required(object[name]?.boolValue) }
    func number(_ name: String) throws -> Int { try Int(clamping: required(object[name]?.int64Value)) }
    func texts(_ value: JSONValue?) throws -> [String] {
      try required(value?.arrayValue).map { try required($0.stringValue) }
    }
    let request: HTTPRequest
    var rules = ListenerBehaviour()
    do {
      let headers = try required(object["headers"]?.arrayValue).map(texts)
      request = try carrier.with(
        method: text("method"), path: text("path"), query: text("query"),
        headers: HTTPHeaders(headers.map { (try required($0.first), try required($0.last)) }),
        remoteAddress: text("address"), remotePort: number("port"), isTLS: flag("tls"), protocolName: text("protocol"),
        clientCertificates: texts(object["certificates"]).map { try Base64.decode($0) })
      rules.jsonLimits = try JSONLimits(
        depth: number("json_depth"), stringBytes: number("json_string_bytes"),
        objectEntries: number("json_object_entries"), arrayElements: number("json_array_elements"),
        tokens: number("json_tokens"))
      rules.maxRequestDuration = TimeSpan(nanoseconds: Int64(try number("max_nanoseconds")))
      rules.maxTokenBytes = try number("max_token_bytes")
      rules.checksPrintable = try flag("checks_printable")
      rules.requiresRequestHeader = try flag("requires_request_header")
      rules.hidesReplicationStatus = try flag("hides_replication_status")
    } catch { return nil }
    self.request = request
    self.rules = rules
  }
}
