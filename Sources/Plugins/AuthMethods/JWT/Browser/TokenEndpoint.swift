internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import TokenIssuers

/// The requests to the provider that this server makes as its client.
struct TokenEndpoint {
  /// An error that the provider reported (RFC 6749, section 5.2), or the reason why it could not be asked.
  struct Failure: Error, CustomStringConvertible {
    /// The provider's code, such as `invalid_grant`; empty if there is none.
    var code = ""
    let description: String
  }

  struct Tokens {
    let idToken: String
    let accessToken: String
  }

  let provider: OpenIDProvider
  let discovery: Discovery
  let clientID: String
  let clientSecret: SecretBytes

  init(_ provider: OpenIDProvider, _ settings: Configuration, now: Timestamp) throws {
    self.provider = provider
    discovery = try provider.discovery(now: now)
    clientID = settings.clientID
    clientSecret = settings.clientSecret
  }

  func exchange(code: String, _ login: BrowserLogin) throws(Failure) -> Tokens {
    try tokens([
      ("code", code), ("code_verifier", login.codeVerifier), ("grant_type", "authorization_code"),
      ("redirect_uri", login.redirectURI),
    ])
  }

  func tokens(_ fields: [(name: String, value: String)]) throws(Failure) -> Tokens {
    let response = try send(discovery.tokenEndpoint, fields)
    guard let idToken = response["id_token"]?.stringValue, !idToken.isEmpty else {
      throw Failure(description: "the provider's response has no id_token")
    }
    return Tokens(idToken: idToken, accessToken: response["access_token"]?.stringValue ?? "")
  }

  /// Sends a form with the client's credentials.
  func send(_ url: String, _ fields: [(name: String, value: String)]) throws(Failure) -> JSONObject {
    if url.isEmpty { throw Failure(description: "the provider has no such endpoint") }
    var fields = fields
    var headers = [
      (name: "Accept", value: "application/json"), (name: "Content-Type", value: "application/x-www-form-urlencoded"),
    ]
    let secret = clientSecret.withBytes { String(decoding: $0, as: UTF8.self) }
    if discovery.wantsSecretInForm {
      fields += [("client_id", clientID), ("client_secret", secret)]
    } else {
      // RFC 6749, section 2.3.1: both are encoded as in forms.
      let credentials = FormEncoding.encode(clientID) + ":" + FormEncoding.encode(secret)
      headers.append((name: "Authorization", value: "Basic " + Base64.encode(Array(credentials.utf8))))
    }
    let response: OutboundResponse
    do throws(HTTPClientError) {
      response = try provider.http.send(
        provider.location.request("POST", url, headers: headers, body: Array(FormEncoding.encode(fields).utf8)))
    } catch { throw Failure(description: error.description) }
    let object = (try? JSONParser.parse(response.body))?.objectValue
    if let code = object?["error"]?.stringValue {
      let details = object?["error_description"]?.stringValue.map { ": " + $0 } ?? ""
      throw Failure(code: code, description: "the provider reported \(code)\(details)")
    }
    guard (200..<300).contains(response.status), let object else {
      throw Failure(description: "the provider responded with status \(response.status)")
    }
    return object
  }

  /// More claims about the user. Nil if the provider has none, or if they are about somebody else.
  func userInfo(accessToken: String, subject: String) -> JSONObject? {
    guard !discovery.userInfoEndpoint.isEmpty, !accessToken.isEmpty else { return nil }
    let request = provider.location.request(
      "GET", discovery.userInfoEndpoint,
      headers: [(name: "Accept", value: "application/json"), (name: "Authorization", value: "Bearer " + accessToken)])
    guard let response = try? provider.http.send(request), response.status == 200,
      let claims = (try? JSONParser.parse(response.body))?.objectValue, claims["sub"]?.stringValue == subject
    else { return nil }
    return claims
  }
}
