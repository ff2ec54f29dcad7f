internal import AWSSignature
internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// A GetCallerIdentity request that a client signed. The server sends it to the configured endpoint of STS.
///
/// The client chooses its content, so it must be exactly this request and nothing else. Otherwise, clients could let
/// the server send requests of their own.
struct SignedIdentityRequest {
  static let serverIDHeader = "x-vault-aws-iam-server-id"

  /// Headers that clients sign for this request. AWS ignores some of them, but they are part of the signature.
  private static let allowedHeaders: StringSet = [
    "accept", "accept-encoding", "amz-sdk-invocation-id", "amz-sdk-request", "content-length", "content-type", "host",
    "user-agent", "x-amz-content-sha256", "x-amz-date", "x-amz-security-token", "x-amz-user-agent", serverIDHeader,
  ]
  private static let maximumHeaders = 32

  /// The name for which the client signed the request.
  private let host: String
  private let body: [UInt8]
  /// The signature and what it covers, with lower-case names.
  private let headers: [(name: String, value: String)]

  /// - Parameters:
  ///   - url: in base64, as `body` and `headers`.
  ///   - headers: a JSON object in base64. Its values are texts or lists of one text.
  init(
    method: String, url: String, body: String, headers: String, _ configuration: AWSClientConfiguration,
    endpoint: String
  ) throws(EngineError) {
    guard method == "POST" else {
      throw .invalid("invalid iam_http_request_method; currently only 'POST' is supported")
    }
    host = try Self.host(try Self.decoded(url, "iam_request_url"), endpoint: endpoint)
    self.body = Array(try Self.decoded(body, "iam_request_body").utf8)
    try Self.check(body: self.body)
    let all = try Self.headers(try Self.decoded(headers, "iam_request_headers"))
    let signed = try Self.signedHeaders(all["authorization"])
    if !configuration.serverID.isEmpty { try Self.check(serverID: configuration.serverID, all, signed) }
    let allowed = Self.allowedHeaders.union((configuration.allowedHeaders ?? []).map { $0.lowercased() })
    if let name = signed.first(where: { !allowed.contains($0) }) { throw .invalid("invalid request header: \(name)") }
    guard signed.contains("host"), signed.contains("x-amz-date") else {
      throw .invalid("the signature must cover the headers Host and X-Amz-Date")
    }
    if let length = all["content-length"], length != String(self.body.count) {
      throw .invalid("the header Content-Length does not match the body")
    }
    if let signedHost = all["host"], signedHost != host { throw .invalid("the header Host does not match the URL") }
    // Headers that are not signed have no effect, so they are not sent.
    var forwarded: [(name: String, value: String)] = [("host", host), ("authorization", all["authorization"] ?? "")]
    for name in signed.sorted() where name != "host" && !HeaderField.isFraming(name) {
      guard let value = all[name] else { throw .invalid("the signed header \(name) is missing") }
      forwarded.append((name, value))
    }
    self.headers = forwarded
  }

  func outbound(to endpoint: String) -> OutboundRequest {
    var request = OutboundRequest("POST", endpoint + "/", headers: headers, body: body)
    request.limits.connect = .seconds(5)
    request.limits.total = .seconds(10)
    request.limits.responseBytes = 64 << 10
    return request
  }

  // MARK: Checks

  private static func decoded(_ text: String, _ field: String) throws(EngineError) -> String {
    guard text.utf8.count <= 64 << 10, let bytes = try? Base64.decode(text),
      let decoded = String(validating: bytes, as: UTF8.self)
    else { throw .invalid("failed to base64 decode \(field)") }
    return decoded
  }

  /// The signature covers the name of the host. It must be the endpoint's own name or one of STS, because the server at
  /// the endpoint could treat others as another service.
  private static func host(_ url: String, endpoint: String) throws(EngineError) -> String {
    let parts = url.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    guard parts.count == 3 || (parts.count == 4 && parts[3].isEmpty), parts[0] == "https:" || parts[0] == "http:",
      parts[1].isEmpty
    else { throw .invalid("iam_request_url must be the URL of STS without a path") }
    let endpointHost = endpoint.utf8.split(separator: UInt8(ascii: "/")).dropFirst().first
      .map { String(decoding: $0, as: UTF8.self) }
    guard parts[2] == endpointHost || isTokenService(parts[2]) else {
      throw .invalid("iam_request_url must be the URL of STS")
    }
    return parts[2]
  }

  /// `sts.amazonaws.com`, or the name of STS in a region of any partition.
  private static func isTokenService(_ host: String) -> Bool {
    let region = host.split(separator: ".").dropFirst().first.map(String.init) ?? ""
    let names =
      [AWSPartition.host(of: "sts", region: "")]
      + ["sts", "sts-fips"].map { AWSPartition.host(of: $0, region: region) }
    return AWSPartition.isRegion(region) && names.contains(host)
  }

  private static func check(body: [UInt8]) throws(EngineError) {
    let fields = body.split(separator: UInt8(ascii: "&"), omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    guard fields.sorted() == ["Action=GetCallerIdentity", "Version=2011-06-15"] else {
      throw .invalid("iam request body is invalid")
    }
  }

  private static func headers(_ text: String) throws(EngineError) -> StringMap<String> {
    guard let members = (try? JSONParser.parse(text))?.objectValue?.members, members.count <= maximumHeaders else {
      throw .invalid("iam_request_headers must be a JSON object")
    }
    var headers: StringMap<String> = [:]
    for member in members {
      let values = member.value.arrayValue ?? [member.value]
      guard HeaderField.isName(member.name), values.count == 1, let value = values.first?.stringValue,
        HeaderField.isValue(value), headers.updateValue(value, forKey: member.name.lowercased()) == nil
      else { throw .invalid("iam_request_headers must have one text for each header") }
    }
    return headers
  }

  /// The names in `AWS4-HMAC-SHA256 Credential=…, SignedHeaders=…, Signature=…`.
  private static func signedHeaders(_ authorization: String?) throws(EngineError) -> StringSet {
    guard let authorization else { throw .invalid("missing Authorization header") }
    let invalid = EngineError.invalid("the header Authorization must contain a signature of version 4")
    let scheme = "AWS4-HMAC-SHA256 "
    guard authorization.hasPrefix(scheme) else { throw invalid }
    var parts: StringMap<String> = [:]
    for part in authorization.dropFirst(scheme.count).split(separator: ",") {
      let pair = part.split(separator: "=", maxSplits: 1).map { $0.trimmingWhitespace() }
      guard pair.count == 2, parts.updateValue(pair[1], forKey: pair[0]) == nil else { throw invalid }
    }
    guard parts.count == 3, parts["Credential"] != nil, parts["Signature"] != nil, let names = parts["SignedHeaders"]
    else { throw invalid }
    return StringSet(names.split(separator: ";").map { $0.lowercased() })
  }

  private static func check(
    serverID: String, _ headers: StringMap<String>, _ signed: StringSet
  ) throws(EngineError) {
    func invalid(_ reason: String) -> EngineError {
      .invalid("error validating X-Vault-AWS-IAM-Server-ID header: \(reason)")
    }
    guard let value = headers[serverIDHeader] else { throw invalid("missing header \"X-Vault-AWS-IAM-Server-ID\"") }
    guard value == serverID else { throw invalid("expected \"\(serverID)\" but got \"\(value)\"") }
    guard signed.contains(serverIDHeader) else { throw invalid("vault header wasn't signed") }
  }
}
