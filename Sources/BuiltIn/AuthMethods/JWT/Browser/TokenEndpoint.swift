internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries
internal import SecretMemory
internal import TokenIssuers

/// The requests to the provider that this server makes as its client.
struct TokenEndpoint {
  /// An error that the provider reported (RFC 6749, section 5.2), or the reason why it could not be asked.
  struct Failure: Error, CustomStringConvertible {
    /// The provider's code, such as `invalid_grant`; empty if there is none, or if the provider is out of order.
    var code = ""
    /// 0 without a response.
    var status = 0
    let description: String

    /// The provider does not accept the client's credentials. Keycloak reports `unauthorized_client` then.
    var refusesClient: Bool { code == "invalid_client" || (code == "unauthorized_client" && status == 401) }

    /// The cause may be the client's credentials. Gitea reports `unauthorized_client` for them and for a wrong code.
    var mayRefuseClient: Bool { mayHaveMissedSecret || code == "unauthorized_client" }

    /// The provider has not judged the request.
    var isOutage: Bool { status == 0 || status == 429 || status >= 500 }

    /// The provider may have looked for the credentials in another place. It has not used up a code then.
    var mayHaveMissedSecret: Bool {
      refusesClient || code == "invalid_request" || (code.isEmpty && (status == 400 || status == 401))
    }
  }

  struct Tokens {
    let idToken: String
    let accessToken: String
    /// The code that they were issued for. Empty in the device flow.
    var code = ""
  }

  let provider: OpenIDProvider
  let discovery: Discovery
  let clientID: String
  var clientSecret: SecretBytes

  init(_ provider: OpenIDProvider, _ settings: JWTConfiguration, now: Timestamp) throws {
    self.provider = provider
    discovery = try provider.discovery(now: now)
    clientID = settings.clientID
    clientSecret = settings.clientSecret
  }

  func exchange(code: String, _ login: PendingBrowserLogin) throws(Failure) -> Tokens {
    var tokens = try tokens([
      ("code", code), ("code_verifier", login.codeVerifier), ("grant_type", "authorization_code"),
      ("redirect_uri", login.redirectURI),
    ])
    tokens.code = code
    return tokens
  }

  func tokens(_ fields: [(name: String, value: String)]) throws(Failure) -> Tokens {
    // A code works once. A provider that sees it again may revoke what it has issued for it.
    let response = try send(discovery.tokenEndpoint, fields, prefersForm: discovery.wantsSecretInForm) {
      try provider.http.send($0)
    }
    guard let idToken = response["id_token"]?.stringValue, !idToken.isEmpty else {
      throw Failure(description: "the provider's response has no id_token")
    }
    return Tokens(idToken: idToken, accessToken: response["access_token"]?.stringValue ?? "")
  }

  /// RFC 8628, section 3.1.
  func beginDeviceLogin(scope: String) throws(Failure) -> JSONObject {
    // Dex reads the client only from the form, and complains about its absence only when the user has logged in.
    try send(discovery.deviceEndpoint, [("client_id", clientID), ("scope", scope)], prefersForm: true) { request in
      try Retries.brief.endingAtTimeout.send(request, with: provider.http)
    }
  }

  /// Sends one request to the token endpoint. Nil if it succeeds.
  func failure(of fields: [(name: String, value: String)], secretInForm: Bool) -> Failure? {
    do {
      let response = try provider.http.send(request(discovery.tokenEndpoint, fields, secretInForm: secretInForm))
      guard case .failure(let failure) = Self.read(response) else { return nil }
      return failure
    } catch { return Failure(description: "\(error)") }
  }

  /// Sends a form with the client's credentials. Providers do not publish whether a client is registered with its
  /// secret in the form or as a password, so the other place is tried after a refusal.
  private func send(
    _ url: String, _ fields: [(name: String, value: String)], prefersForm: Bool,
    transmit: (OutboundRequest) throws -> OutboundResponse
  ) throws(Failure) -> JSONObject {
    if url.isEmpty { throw Failure(description: "the provider has no such endpoint") }
    func attempt(secretInForm: Bool) -> Result<JSONObject, Failure> {
      let response: OutboundResponse
      do { response = try transmit(request(url, fields, secretInForm: secretInForm)) } catch {
        return .failure(Failure(description: "\(error)"))
      }
      let result = Self.read(response)
      if case .failure(let failure) = result, failure.code.isEmpty || failure.mayHaveMissedSecret { return result }
      provider.tookSecretInForm.withLock { $0[url] = secretInForm }
      return result
    }
    let usesForm = provider.tookSecretInForm.withLock { $0[url] } ?? prefersForm
    let first = attempt(secretInForm: usesForm)
    guard case .failure(let refusal) = first, refusal.mayHaveMissedSecret else { return try first.get() }
    let second = attempt(secretInForm: !usesForm)
    if case .failure(let failure) = second, failure.mayHaveMissedSecret { throw refusal }
    return try second.get()
  }

  private func request(_ url: String, _ fields: [(name: String, value: String)], secretInForm: Bool) -> OutboundRequest
  {
    var fields = fields
    var headers = [
      (name: "Accept", value: "application/json"), (name: "Content-Type", value: "application/x-www-form-urlencoded"),
    ]
    let secret = clientSecret.withBytes { String(decoding: $0, as: UTF8.self) }
    if secretInForm {
      fields.removeAll { $0.name == "client_id" }
      fields += [("client_id", clientID), ("client_secret", secret)]
    } else {
      // RFC 6749, section 2.3.1: both are encoded as in forms.
      let credentials = FormEncoding.encode(clientID) + ":" + FormEncoding.encode(secret)
      headers.append((name: "Authorization", value: "Basic " + Base64.encode(Array(credentials.utf8))))
    }
    return provider.location.request("POST", url, headers: headers, body: Array(FormEncoding.encode(fields).utf8))
  }

  private static func read(_ response: OutboundResponse) -> Result<JSONObject, Failure> {
    let status = response.status
    let object = (try? JSONParser.parse(response.body))?.objectValue
    if let code = object?["error"]?.stringValue {
      let details = object?["error_description"]?.stringValue.map { ": " + $0 } ?? ""
      // An outage is not a verdict on the request.
      return .failure(
        Failure(code: status < 500 ? code : "", status: status, description: "the provider reported \(code)\(details)"))
    }
    guard (200..<300).contains(status), let object else {
      return .failure(Failure(status: status, description: "the provider responded with status \(status)"))
    }
    return .success(object)
  }

  /// More claims about the user. Nil if the provider has none, or if they are about somebody else.
  func userInfo(accessToken: String, subject: String) -> JSONObject? {
    guard !discovery.userInfoEndpoint.isEmpty, !accessToken.isEmpty else { return nil }
    let request = provider.location.request(
      "GET", discovery.userInfoEndpoint,
      headers: [(name: "Accept", value: "application/json"), (name: "Authorization", value: "Bearer " + accessToken)])
    guard let response = try? Retries.brief.endingAtTimeout.send(request, with: provider.http), response.status == 200,
      let claims = (try? JSONParser.parse(response.body))?.objectValue, claims["sub"]?.stringValue == subject
    else { return nil }
    return claims
  }
}
