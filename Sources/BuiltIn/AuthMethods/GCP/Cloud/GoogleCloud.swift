package import CloudCredentials
package import HTTPClientAPI
internal import Primitives

/// Where the services of Google Cloud are, and how the server gets its access tokens. Only the program knows them, so
/// tests cannot reach Google.
package struct GoogleCloud: Sendable {
  /// The raw values are the names in `custom_endpoint`.
  package enum Service: String, Sendable, CaseIterable {
    case publicKeys = "api"
    case compute
    case resourceManager = "crm"
    case accounts = "iam"

    /// What an access token for the service permits.
    var scope: String {
      switch self {
      case .compute: "compute.readonly"
      case .publicKeys, .resourceManager: "cloud-platform.read-only"
      case .accounts: "cloud-platform"
      }
    }
  }

  /// - Parameter accountKey: the key file of a service account. Empty for the server's own account.
  package typealias Tokens =
    @Sendable (_ accountKey: String, _ scope: String, _ http: any HTTPClient) throws(AccessTokenError) -> AccessTokens

  /// The URL without a slash at its end.
  let endpoint: @Sendable (Service) -> String
  let tokens: Tokens

  package init(endpoint: @escaping @Sendable (Service) -> String, tokens: @escaping Tokens) {
    self.endpoint = endpoint
    self.tokens = tokens
  }

  /// For a tenant, without the server's account.
  func limited(to access: OutboundAccess) -> GoogleCloud {
    guard access.isTenant else { return self }
    return GoogleCloud(endpoint: endpoint) { (accountKey, scope, http) throws(AccessTokenError) in
      if accountKey.isEmpty {
        throw AccessTokenError(OutboundAccess.refusal(of: "the server's account in Google Cloud: set credentials"))
      }
      return try tokens(accountKey, scope, http)
    }
  }
}
