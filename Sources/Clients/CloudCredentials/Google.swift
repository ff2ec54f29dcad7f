internal import Cryptography
package import HTTPClientAPI
internal import JOSE
internal import JSONText
package import Primitives
internal import SecretMemory

extension AccessTokens {
  /// Uses the key of a service account. It names no file and no program, so it can come from a request.
  /// - Parameters:
  ///   - accountKey: the key file in JSON.
  ///   - scope: what the token may be used for, such as `https://www.googleapis.com/auth/cloudkms`.
  ///   - tokenURL: where to get tokens if the key file does not say it.
  package static func google(
    accountKey: String, scope: String, tokenURL defaultURL: String? = nil, http: any HTTPClient, clock: WallClock
  ) throws(AccessTokenError) -> AccessTokens {
    guard let file = try? JSONParser.parse(accountKey), (file["type"] ?? "service_account") == "service_account",
      let email = file["client_email"]?.stringValue, let tokenURL = file["token_uri"]?.stringValue ?? defaultURL
    else { throw AccessTokenError("the Google credentials are not the key file of a service account") }
    guard let pem = file["private_key"]?.stringValue, let key = try? AsymmetricKey(pem: SecretBytes(copying: pem.utf8))
    else { throw AccessTokenError("the private_key in the key file of the Google service account cannot be read") }
    return AccessTokens(issuer: "Google", http: http, clock: clock) { now throws(AccessTokenError) in
      let claims: JSONObject = [
        "iss": .string(email), "scope": .string(scope), "aud": .string(tokenURL), "iat": .int(now.seconds),
        "exp": .int(now.seconds + 3600),
      ]
      guard let assertion = try? SignedToken.sign(claims, header: ["typ": "JWT"], algorithm: .rs256, key: key) else {
        throw AccessTokenError("the key of the Google service account cannot sign")
      }
      return form(
        tokenURL, [("grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"), ("assertion", assertion)])
    }
  }

  /// Uses the service account of the machine or pod.
  /// - Parameter metadata: the base URL of the machine's metadata service.
  package static func google(metadata: String, http: any HTTPClient, clock: WallClock) -> AccessTokens {
    AccessTokens(issuer: "Google", http: http, clock: clock) { _ throws(AccessTokenError) in
      var request = OutboundRequest(
        "GET", metadata + "/computeMetadata/v1/instance/service-accounts/default/token",
        headers: [("Metadata-Flavor", "Google")])
      request.proxy = .none
      return request
    }
  }
}
