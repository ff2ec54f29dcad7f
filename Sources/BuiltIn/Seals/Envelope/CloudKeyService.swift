package import CloudCredentials
package import HTTPClientAPI
package import JSONText
internal import Primitives
internal import RequestRetries
package import SealAPI

/// Calls the key service of Google Cloud or Azure.
package struct CloudKeyService: Sendable {
  private let name: String
  private let tokens: AccessTokens
  private let http: any HTTPClient

  /// - Parameter name: for messages.
  package init(_ name: String, tokens: AccessTokens, http: any HTTPClient) {
    self.name = name
    self.tokens = tokens
    self.http = http
  }

  package func post(_ url: String, _ fields: JSONObject) throws(SealError) -> JSONValue {
    let token: String
    do throws(AccessTokenError) { token = try tokens.token() } catch {
      throw error.isTemporary ? .unavailable("\(name): \(error)") : .refused("\(name): \(error)")
    }
    var request = OutboundRequest(
      "POST", url, headers: [("Content-Type", "application/json"), ("Authorization", "Bearer " + token)],
      body: JSONText(fields).bytes)
    request.limits.connect = .seconds(3)
    request.limits.total = .seconds(5)
    request.limits.responseBytes = 256 << 10
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try Retries.brief.send(request, with: http) } catch {
      throw .unavailable("\(name): \(error)")
    }
    let body = (try? JSONParser.parse(response.body)) ?? .null
    if response.status == 200 { return body }
    let reason = body["error"]?["message"]?.stringValue ?? ""
    let text = "\(name) refused the request: status \(response.status)" + (reason.isEmpty ? "" : ": \(reason)")
    throw response.status >= 500 || response.status == 429 ? .unavailable(text) : .refused(text)
  }
}
