internal import HTTPClientAPI
internal import JSONText
internal import Primitives

/// The token of another issuer that credentials of the type `external_account` lead to. It is read for each exchange,
/// because it is renewed.
struct GoogleSubjectToken: Sendable {
  private enum Source: Sendable {
    case file(String)
    case service(OutboundRequest)
    case program([String], StringMap<String>, TimeSpan, GoogleCredentialFiles.Run)
  }

  let audience: String
  let type: String
  private let source: Source
  /// The member of a JSON object that has the token. Nil if the whole text is the token.
  private let member: String?
  private let files: GoogleCredentialFiles

  init(_ file: JSONValue, _ files: GoogleCredentialFiles) throws(AccessTokenError) {
    audience = try GoogleCredentialFiles.required("audience", in: file)
    type = try GoogleCredentialFiles.required("subject_token_type", in: file)
    self.files = files
    let settings = file["credential_source"] ?? .null
    let format = settings["format"] ?? .null
    switch format["type"]?.stringValue ?? "text" {
    case "text": member = nil
    case "json": member = try GoogleCredentialFiles.required("subject_token_field_name", in: format)
    default: throw AccessTokenError("the format in the Google credentials must be text or json")
    }
    if settings["environment_id"] == nil, let path = settings["file"]?.stringValue {
      source = .file(path)
    } else if settings["environment_id"] == nil, let url = settings["url"]?.stringValue {
      let headers = (settings["headers"]?.objectValue?.members ?? []).map { ($0.name, $0.value.stringValue ?? "") }
      source = .service(OutboundRequest("GET", url, headers: headers))
    } else if let program = settings["executable"] {
      guard let run = files.runProgram else {
        throw AccessTokenError("the Google credentials name a program: set GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES=1")
      }
      var variables: StringMap<String> = [
        "GOOGLE_EXTERNAL_ACCOUNT_AUDIENCE": audience, "GOOGLE_EXTERNAL_ACCOUNT_TOKEN_TYPE": type,
        "GOOGLE_EXTERNAL_ACCOUNT_INTERACTIVE": "0",
      ]
      variables["GOOGLE_EXTERNAL_ACCOUNT_OUTPUT_FILE"] = program["output_file"]?.stringValue
      // The URL ends with `/EMAIL:generateAccessToken`.
      variables["GOOGLE_EXTERNAL_ACCOUNT_IMPERSONATED_EMAIL"] = file["service_account_impersonation_url"]?.stringValue?
        .split(separator: "/").last?.split(separator: ":").first.map(String.init)
      let words = try GoogleCredentialFiles.required("command", in: program).split(separator: " ").map(String.init)
      let limit = min(max(program["timeout_millis"]?.int64Value ?? 30_000, 5000), 120_000)
      source = .program(words, variables, .milliseconds(limit), run)
    } else {
      throw AccessTokenError("the credential_source of the Google credentials must have a file, url or executable")
    }
  }

  func read(now: Timestamp) throws(AccessTokenError) -> String {
    let token: String?
    switch source {
    case .file(let path):
      guard let bytes = files.readFile(path) else {
        throw AccessTokenError("cannot read \(path), which the Google credentials name", isTemporary: true)
      }
      token = self.token(in: bytes)
    case .service(let request):
      token = self.token(in: try AccessTokens.send(request, to: "the credential_source", http: files.http))
    case .program(let words, let variables, let limit, let run):
      guard let output = run(words, variables, limit), let body = try? JSONParser.parse(output), body["version"] == 1,
        body["success"] == true, now.seconds < body["expiration_time"]?.int64Value ?? .max
      else { throw AccessTokenError("the program in the Google credentials gave no valid token", isTemporary: true) }
      token = (body["id_token"] ?? body["saml_response"])?.stringValue
    }
    guard let token, !token.isEmpty, token.utf8.count <= 256 << 10 else {
      throw AccessTokenError("the credential_source of the Google credentials has no token", isTemporary: true)
    }
    return token
  }

  private func token(in bytes: [UInt8]) -> String? {
    guard let member else { return String(validating: bytes, as: UTF8.self)?.trimmingWhitespace() }
    return (try? JSONParser.parse(bytes))?[member]?.stringValue
  }
}
