internal import HTTPClientAPI
internal import Primitives
internal import RequestRetries

/// Exchanges the token of a Kubernetes service account for the keys of a role.
struct WebIdentity: Sendable {
  let role: String
  let tokenFile: String
  let session: String
  /// The URL of the Security Token Service.
  let service: String
  let http: any HTTPClient
  let readFile: @Sendable (String) -> [UInt8]?

  func fetch() throws(AWSError) -> TemporaryCredentials.Lease {
    guard let token = readFile(tokenFile).flatMap({ String(validating: $0, as: UTF8.self) }) else {
      throw AWSError(.unavailable, "the web identity token \(tokenFile) cannot be read")
    }
    let form = [
      ("Action", "AssumeRoleWithWebIdentity"), ("Version", "2011-06-15"), ("RoleArn", role),
      ("RoleSessionName", session), ("WebIdentityToken", token.trimmingWhitespace()),
    ].map { "\($0.0)=\(PercentEncoding.encode($0.1))" }.joined(separator: "&")
    var request = OutboundRequest(
      "POST", service, headers: [("Content-Type", "application/x-www-form-urlencoded")], body: Array(form.utf8))
    request.limits = .credentials
    let response: OutboundResponse
    do throws(HTTPClientError) {
      response = try Retries.brief.send(request, with: http, failure: AWSService.transientFailure)
    } catch { throw AWSService.failure(error, service) }
    return try AssumedRole.lease(in: response, of: role)
  }
}

extension OutboundLimits {
  /// For services that are near or that a start waits for.
  static var credentials: OutboundLimits {
    var limits = OutboundLimits()
    limits.connect = .seconds(2)
    limits.total = .seconds(4)
    limits.responseBytes = 64 << 10
    return limits
  }
}
