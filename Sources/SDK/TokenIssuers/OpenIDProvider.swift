package import HTTPClientAPI
internal import JOSE
internal import JSONText
package import Primitives

/// What an OpenID provider publishes about itself (OpenID Connect Discovery 1.0, section 3).
package struct Discovery: Sendable, Equatable {
  package let keySetURL: String
  package let authorizationEndpoint: String
  package let tokenEndpoint: String
  package let userInfoEndpoint: String
  package let deviceEndpoint: String
  /// Whether the token endpoint takes secrets only in the form. Otherwise, it can differ from client to client.
  package let wantsSecretInForm: Bool

  static func read(_ bytes: [UInt8], issuer: String) -> Result<Discovery, DocumentProblem> {
    guard let document = try? JSONParser.parse(bytes).objectValue, let named = document["issuer"]?.stringValue else {
      return .failure(DocumentProblem(reason: "the response is not the discovery document of an OpenID provider"))
    }
    guard named == issuer else {
      // Administrators read this, and must not be able to fetch other content with it.
      guard named.utf8.count <= 200, ParsedURL(named).isHTTP, !named.containsByte(where: { $0 <= 0x20 || $0 > 0x7E })
      else {
        return .failure(DocumentProblem(reason: "its issuer is not a URL"))
      }
      let hint = named.withoutTrailingSlash == issuer.withoutTrailingSlash ? " (the last slash counts)" : ""
      return .failure(DocumentProblem(reason: "its issuer is \"\(named)\", not \"\(issuer)\"\(hint)"))
    }
    guard let keySetURL = document["jwks_uri"]?.stringValue, !keySetURL.isEmpty else {
      return .failure(DocumentProblem(reason: "it has no jwks_uri"))
    }
    return .success(Discovery(document, keySetURL: keySetURL))
  }

  private init(_ document: JSONObject, keySetURL: String) {
    self.keySetURL = keySetURL
    authorizationEndpoint = document["authorization_endpoint"]?.stringValue ?? ""
    tokenEndpoint = document["token_endpoint"]?.stringValue ?? ""
    userInfoEndpoint = document["userinfo_endpoint"]?.stringValue ?? ""
    deviceEndpoint = document["device_authorization_endpoint"]?.stringValue ?? ""
    let methods = document["token_endpoint_auth_methods_supported"]?.arrayValue ?? []
    wantsSecretInForm = methods.contains("client_secret_post") && !methods.contains("client_secret_basic")
  }
}

/// The provider at `oidc_discovery_url`, with its cached documents.
package final class OpenIDProvider: Sendable {
  /// The issuer's URL.
  package let location: RemoteLocation
  package let http: any HTTPClient
  private let document: RemoteDocument<Discovery>
  /// By the URL of an endpoint: whether it has last accepted the client's secret in the form, and not as a password.
  package let tookSecretInForm = Locked<StringMap<Bool>>([:])
  private let keys = Locked<RemoteKeySet?>(nil)

  package init(_ location: RemoteLocation, http: any HTTPClient, now: Timestamp) {
    self.location = location
    self.http = http
    let issuer = location.url
    let base = issuer.withoutTrailingSlash
    document = RemoteDocument(
      RemoteLocation(url: base + "/.well-known/openid-configuration", authorities: location.authorities), http: http,
      now: now
    ) { Discovery.read($0, issuer: issuer) }
  }

  package func discovery(now: Timestamp) throws -> Discovery { try document.current(now: now) }

  /// The key set that the current discovery document names.
  package func keySet(now: Timestamp) throws -> RemoteKeySet {
    let url = try discovery(now: now).keySetURL
    return keys.withLock { keys in
      if let keys, keys.location.url == url { return keys }
      let new = RemoteKeySet.keySet(
        at: RemoteLocation(url: url, authorities: location.authorities), http: http, now: now)
      keys = new
      return new
    }
  }
}
