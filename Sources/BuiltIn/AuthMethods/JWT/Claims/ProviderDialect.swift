internal import EngineAPI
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
  /// - Parameters:
  ///   - settings: `provider_config`.
  ///   - accessToken: the user's token for the provider's API; empty if there is none.
  func normalize(
    _ claims: Claims, groupsClaim name: String, settings: JSONObject, accessToken: String, provider: OpenIDProvider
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
      let graph = MicrosoftGraph(provider: provider, accessToken: accessToken)
      if settings["fetch_groups"] == true, !accessToken.isEmpty {
        claims.object[name] = .strings(try graph.ownGroups())
      } else if claims[name] == nil, let source = claims.object["_claim_names"]?[name] {
        claims.object[name] = .strings(try graph.groups(of: claims.object, source: source.stringValue ?? ""))
      }
    }
    return claims
  }
}
