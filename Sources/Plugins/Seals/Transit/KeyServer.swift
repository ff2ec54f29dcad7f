internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries
internal import SealAPI
internal import SecretMemory

/// The server with the transit engine.
struct KeyServer: Sendable {
  private let address: String
  private let token: SecretBytes
  private let namespace: String
  private let tls: OutboundTLS
  private let http: any HTTPClient

  init(_ configuration: TransitSeal.Configuration, http: any HTTPClient) {
    let address = configuration.address
    self.address = address.withoutTrailingSlash
    token = configuration.token
    namespace = configuration.namespace
    tls = configuration.tls
    self.http = http
  }

  /// - Parameter path: below `/v1/`, with escapes.
  func call(_ path: String, _ fields: JSONObject) throws(SealError) -> JSONValue {
    var request = OutboundRequest(
      "PUT", "\(address)/v1/\(path)",
      headers: [
        ("Content-Type", "application/json"), ("X-Vault-Request", "true"),
        ("X-Vault-Token", token.withBytes { String(decoding: $0, as: UTF8.self) }),
      ], body: JSONText(fields).bytes)
    if !namespace.isEmpty { request.headers.append(("X-Vault-Namespace", namespace)) }
    request.tls = tls
    request.limits.connect = .seconds(3)
    request.limits.total = .seconds(5)
    request.limits.responseBytes = 1 << 20
    // A standby may lead to the active node.
    request.maxRedirects = 1
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try Retries.brief.send(request, with: http) } catch {
      throw error.kind == .invalidRequest ? .refused("\(address): \(error)") : .unavailable("\(address): \(error)")
    }
    let body = (try? JSONParser.parse(response.body)) ?? .null
    if (200..<300).contains(response.status) { return body }
    let errors = body["errors"]?.arrayValue?.compactMap(\.stringValue).joined(separator: "; ") ?? ""
    let text = "\(address) refused \(path): status \(response.status)" + (errors.isEmpty ? "" : ": \(errors)")
    // 429, 473 and 5xx are states of a server that can change.
    throw response.status >= 429 ? .unavailable(text) : .refused(text)
  }
}
