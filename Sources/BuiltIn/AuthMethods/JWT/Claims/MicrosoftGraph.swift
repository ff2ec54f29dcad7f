internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries
internal import TokenIssuers

/// Asks Microsoft Graph for the groups of a user.
struct MicrosoftGraph {
  let provider: OpenIDProvider
  /// The user's. Empty if there is none.
  let accessToken: String

  private static let worldwide = "https://graph.microsoft.com/"
  private static let government = "https://graph.microsoft.us/"
  private static let china = "https://microsoftgraph.chinacloudapi.cn/"

  /// The only servers that get an access token because an ID token names them, and what is asked in their place.
  /// Tokens still name the retired Azure AD Graph, whose paths have no version.
  private static let sources: [(named: String, asked: String)] =
    [worldwide, government, china, "https://dod-graph.microsoft.us/"].map { ($0, $0) } + [
      ("https://graph.windows.net/", worldwide + "v1.0/"), ("https://graph.microsoftazure.us/", government + "v1.0/"),
      ("https://graph.chinacloudapi.cn/", china + "v1.0/"),
    ]

  /// The national clouds are separate.
  private var root: String {
    let issuer = provider.location.url
    if issuer.hasPrefix("https://login.microsoftonline.us/") { return Self.government }
    return issuer.hasPrefix("https://login.partner.microsoftonline.cn/") ? Self.china : Self.worldwide
  }

  /// The groups of the access token's owner.
  func ownGroups() throws(EngineError) -> [String] { try groups(at: root + "v1.0/me/getMemberObjects") }

  /// The groups that did not fit into a token (OpenID Connect Core 1.0, section 5.6.2).
  /// - Parameter source: a name in `_claim_sources`.
  func groups(of claims: JSONObject, source: String) throws(EngineError) -> [String] {
    if let user = claims["oid"]?.stringValue, !user.isEmpty {
      return try groups(at: root + "v1.0/users/\(PercentEncoding.encode(user))/getMemberObjects")
    }
    let endpoint = claims["_claim_sources"]?[source]?["endpoint"]?.stringValue ?? ""
    guard let known = Self.sources.first(where: { endpoint.hasPrefix($0.named) }) else {
      throw Self.failure("the token has no object ID (oid), and _claim_sources names no endpoint of Microsoft Graph")
    }
    return try groups(
      at: known.asked + String(decoding: endpoint.utf8.dropFirst(known.named.utf8.count), as: UTF8.self))
  }

  private func groups(at url: String) throws(EngineError) -> [String] {
    if accessToken.isEmpty { throw Self.failure("there is no access token for Microsoft Graph") }
    // The certificate authorities of the configuration are for the provider.
    let request = RemoteLocation().request(
      "POST", url,
      headers: [
        (name: "Accept", value: "application/json"), (name: "Authorization", value: "Bearer " + accessToken),
        (name: "Content-Type", value: "application/json"),
      ], body: Array(#"{"securityEnabledOnly":false}"#.utf8))
    let response: OutboundResponse?
    do {
      response = try Blocking.callOut { try Retries.brief.endingAtTimeout.send(request, with: provider.http) }
    } catch {
      throw Self.failure("\(error)")
    }
    guard let response else { throw Self.failure(EngineError.tooManyWaiting.description) }
    guard response.status == 200, let groups = (try? JSONParser.parse(response.body))?["value"]?.arrayValue else {
      throw Self.failure("Microsoft Graph responded with status \(response.status)")
    }
    return groups.compactMap(\.stringValue)
  }

  private static func failure(_ reason: String) -> EngineError { .invalid("failed to fetch groups: " + reason) }
}
