internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import TokenIssuers

/// Providers that return the user's groups in a form of their own (`provider_config`).
enum ProviderDialect: String, Sendable {
  /// For users with many groups, the token only says that there are some. Microsoft Graph has the list.
  case azure
  /// A text with spaces between the groups.
  case ibmisam
  /// A text with commas between the groups.
  case secureauth

  /// The claims with a usable list of groups.
  /// - Parameter accessToken: the user's token for the provider's API; empty if there is none.
  func normalize(
    _ claims: Claims, groupsClaim name: String, accessToken: String, provider: OpenIDProvider
  ) throws(EngineError) -> Claims {
    if name.isEmpty { return claims }
    var claims = claims
    switch self {
    case .ibmisam:
      if let text = claims.object[name]?.stringValue {
        claims.object[name] = .strings(text.split(separator: " ").map(String.init))
      }
    case .secureauth:
      if let text = claims.object[name]?.stringValue {
        claims.object[name] = .strings(text.split(separator: ",").map(String.init))
      }
    case .azure:
      guard claims[name] == nil, claims.object["_claim_names"]?[name] != nil else { return claims }
      claims.object[name] = .strings(try Self.azureGroups(claims, accessToken: accessToken, provider: provider))
    }
    return claims
  }

  private static func azureGroups(
    _ claims: Claims, accessToken: String, provider: OpenIDProvider
  ) throws(EngineError) -> [String] {
    func failure(_ reason: String) -> EngineError { .invalid("failed to fetch groups: " + reason) }
    guard let user = claims.object["oid"]?.stringValue, !user.isEmpty else {
      throw failure("the token has no object ID (oid)")
    }
    if accessToken.isEmpty { throw failure("there is no access token for Microsoft Graph") }
    let url = "\(graph(of: provider.location.url))/v1.0/users/\(PercentEncoding.encode(user))/getMemberObjects"
    // The certificate authorities of the configuration are for the provider.
    let request = RemoteLocation().request(
      "POST", url,
      headers: [
        (name: "Accept", value: "application/json"), (name: "Authorization", value: "Bearer " + accessToken),
        (name: "Content-Type", value: "application/json"),
      ], body: Array(#"{"securityEnabledOnly":false}"#.utf8))
    let response: OutboundResponse
    do throws(HTTPClientError) {
      let answer = try Blocking.callOut { () throws(HTTPClientError) in try provider.http.send(request) }
      guard let answer else { throw HTTPClientError(.unreachable, EngineError.tooManyWaiting.description) }
      response = answer
    } catch { throw failure(error.description) }
    guard response.status == 200, let groups = (try? JSONParser.parse(response.body))?["value"]?.arrayValue else {
      throw failure("Microsoft Graph responded with status \(response.status)")
    }
    return groups.compactMap(\.stringValue)
  }

  /// The national clouds are separate.
  private static func graph(of issuer: String) -> String {
    if issuer.hasPrefix("https://login.microsoftonline.us/") { return "https://graph.microsoft.us" }
    if issuer.hasPrefix("https://login.partner.microsoftonline.cn/") {
      return "https://microsoftgraph.chinacloudapi.cn"
    }
    return "https://graph.microsoft.com"
  }
}
