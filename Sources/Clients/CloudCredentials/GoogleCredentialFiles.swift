package import HTTPClientAPI
internal import JSONText
package import Primitives

/// Reads all types of files with credentials for Google Cloud. They can name other files, programs and addresses, so
/// only the server's own configuration and environment may choose them.
package struct GoogleCredentialFiles: Sendable {
  /// Runs a program with further variables, and returns its output. Nil if it fails, or does not end in time.
  package typealias Run = @Sendable (_ words: [String], _ variables: StringMap<String>, _ limit: TimeSpan) -> [UInt8]?

  let tokenURL: String
  let http: any HTTPClient
  let clock: WallClock
  let readFile: @Sendable (_ path: String) -> [UInt8]?
  let runProgram: Run?

  /// What a token needs to get one of another account.
  private static let wholeScope = "https://www.googleapis.com/auth/cloud-platform"
  private static let issuer = "Google"

  /// - Parameters:
  ///   - tokenURL: where to get tokens if a file does not say it.
  ///   - runProgram: nil if the environment does not allow programs.
  package init(
    tokenURL: String, http: any HTTPClient, clock: WallClock,
    readFile: @escaping @Sendable (_ path: String) -> [UInt8]?,
    runProgram: Run?
  ) {
    self.tokenURL = tokenURL
    self.http = http
    self.clock = clock
    self.readFile = readFile
    self.runProgram = runProgram
  }

  package func tokens(_ content: String, scope: String) throws(AccessTokenError) -> AccessTokens {
    guard let file = try? JSONParser.parse(content) else {
      throw AccessTokenError("the Google credentials are not in JSON")
    }
    return try tokens(file, scope: scope)
  }

  private func tokens(_ file: JSONValue, scope: String) throws(AccessTokenError) -> AccessTokens {
    let account = file["service_account_impersonation_url"]?.stringValue ?? ""
    switch file["type"]?.stringValue ?? "service_account" {
    case "service_account":
      return try .google(accountKey: JSONText(file).string, scope: scope, tokenURL: tokenURL, http: http, clock: clock)
    case "authorized_user", "external_account_authorized_user": return try user(file)
    case "external_account":
      if account.isEmpty { return try federated(file, scope: scope) }
      let seconds = file["service_account_impersonation"]?["token_lifetime_seconds"]?.int64Value ?? 3600
      let fields: JSONObject = ["scope": [.string(scope)], "lifetime": .string("\(seconds)s")]
      return impersonating(account, fields, as: try federated(file, scope: Self.wholeScope))
    case "impersonated_service_account":
      var fields: JSONObject = ["scope": [.string(scope)], "lifetime": "3600s"]
      fields["delegates"] = file["delegates"]
      return impersonating(
        try Self.required("service_account_impersonation_url", in: file), fields,
        as: try tokens(file["source_credentials"] ?? .null, scope: Self.wholeScope))
    case let type: throw AccessTokenError("Google credentials of the type \(type) are not supported")
    }
  }

  static func required(_ name: String, in file: JSONValue) throws(AccessTokenError) -> String {
    guard let text = file[name]?.stringValue, !text.isEmpty else {
      throw AccessTokenError("the Google credentials have no \(name)")
    }
    return text
  }

  /// What `gcloud auth application-default login` stores.
  private func user(_ file: JSONValue) throws(AccessTokenError) -> AccessTokens {
    var fields = [("grant_type", "refresh_token"), ("refresh_token", try Self.required("refresh_token", in: file))]
    let request: OutboundRequest
    if let url = file["token_url"]?.stringValue {
      request = Self.exchange(url, fields, client: file)
    } else {
      for name in ["client_id", "client_secret"] { fields.append((name, try Self.required(name, in: file))) }
      request = AccessTokens.form(file["token_uri"]?.stringValue ?? tokenURL, fields)
    }
    return AccessTokens(issuer: Self.issuer, http: http, clock: clock) { _ throws(AccessTokenError) in request }
  }

  /// Workload Identity Federation: exchanges the token of another issuer (RFC 8693).
  private func federated(_ file: JSONValue, scope: String) throws(AccessTokenError) -> AccessTokens {
    let url = try Self.required("token_url", in: file)
    let subject = try GoogleSubjectToken(file, self)
    var fields = [
      ("grant_type", "urn:ietf:params:oauth:grant-type:token-exchange"), ("audience", subject.audience),
      ("scope", scope), ("requested_token_type", "urn:ietf:params:oauth:token-type:access_token"),
      ("subject_token_type", subject.type),
    ]
    if let project = file["workforce_pool_user_project"], file["client_id"] == nil {
      fields.append(("options", JSONText(["userProject": project] as JSONObject).string))
    }
    return AccessTokens(issuer: Self.issuer, http: http, clock: clock) { [fields] now throws(AccessTokenError) in
      Self.exchange(url, fields + [("subject_token", try subject.read(now: now))], client: file)
    }
  }

  private static func exchange(_ url: String, _ fields: [(String, String)], client: JSONValue) -> OutboundRequest {
    var request = AccessTokens.form(url, fields)
    if let id = client["client_id"]?.stringValue, let secret = client["client_secret"]?.stringValue {
      request.headers.append(("Authorization", "Basic " + Base64.encode(Array("\(id):\(secret)".utf8))))
    }
    return request
  }

  /// The tokens of a service account that the holder of `source` may act as.
  private func impersonating(_ url: String, _ fields: JSONObject, as source: AccessTokens) -> AccessTokens {
    AccessTokens(clock: clock) { now throws(AccessTokenError) in
      let request = OutboundRequest(
        "POST", url,
        headers: [("Content-Type", "application/json"), ("Authorization", "Bearer " + (try source.token()))],
        body: JSONText(fields).bytes)
      let bytes = try AccessTokens.send(request, to: Self.issuer, http: http)
      let body = try? JSONParser.parse(bytes)
      let expires = body?["expireTime"]?.stringValue.flatMap { Timestamp(rfc3339: $0) } ?? now
      return try AccessTokens.grant(body?["accessToken"], lifetime: expires - now, Self.issuer, now)
    }
  }
}
