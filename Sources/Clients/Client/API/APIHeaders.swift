package import HTTPClientAPI
package import JSONText
internal import Primitives
package import SecretMemory

/// The headers that every client of the API sends.
enum APIHeaders {
  static func common(token: String?, namespace: String) -> [(name: String, value: String)] {
    var headers: [(name: String, value: String)] = []
    if !namespace.isEmpty { headers.append(("X-Vault-Namespace", namespace)) }
    headers.append(("X-Vault-Request", "true"))
    if let token { headers.append(("X-Vault-Token", token)) }
    return headers
  }
}

extension OutboundRequest {
  /// A call of the API for clients that must not act like `APIClient`, which normalises paths and follows a redirect to
  /// any host with the token. `ResponseBody` reads the response.
  package static func api(
    _ method: String, _ url: String, token: SecretBytes?, namespace: String, body: JSONObject?
  ) -> OutboundRequest {
    let token = token?.withBytes { String(decoding: $0, as: UTF8.self) }
    var headers = APIHeaders.common(token: token, namespace: namespace)
    if body != nil { headers.append(("Content-Type", "application/json")) }
    return OutboundRequest(method, url, headers: headers, body: body.map { JSONText($0).bytes })
  }
}
