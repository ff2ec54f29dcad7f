internal import Client
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries
internal import SealAPI

/// The server with the transit engine.
struct KeyServer: Sendable {
  let configuration: TransitSeal.Configuration
  let http: any HTTPClient

  /// - Parameter path: below `/v1/`, with escapes.
  func call(_ path: String, _ fields: JSONObject) throws(SealError) -> JSONValue {
    let address = configuration.address.withoutTrailingSlash
    var request: OutboundRequest = .api(
      "PUT", "\(address)/v1/\(path)", token: configuration.token, namespace: configuration.namespace, body: fields)
    request.tls = configuration.tls
    request.limits.connect = .seconds(3)
    request.limits.total = .seconds(5)
    request.limits.responseBytes = 1 << 20
    // A standby may lead to the active node.
    request.maxRedirects = 1
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try Retries.brief.send(request, with: http) } catch {
      throw error.kind == .invalidRequest ? .refused("\(address): \(error)") : .unavailable("\(address): \(error)")
    }
    if (200..<300).contains(response.status) { return (try? JSONParser.parse(response.body)) ?? .null }
    let errors = ResponseBody(response.body).errors.joined(separator: "; ")
    let text = "\(address) refused \(path): status \(response.status)" + (errors.isEmpty ? "" : ": \(errors)")
    // 429, 473 and 5xx are states of a server that can change.
    throw response.status >= 429 ? .unavailable(text) : .refused(text)
  }
}
