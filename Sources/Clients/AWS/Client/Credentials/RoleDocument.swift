internal import AWSSignature
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries
internal import SecretMemory

/// The keys of a role, as the services on the machine return them.
enum RoleDocument {
  static func read(_ response: OutboundResponse, from source: String) throws(AWSError) -> TemporaryCredentials.Lease {
    let body = try? JSONParser.parse(response.body)
    guard response.status == 200, let id = body?["AccessKeyId"]?.stringValue,
      let secret = body?["SecretAccessKey"]?.stringValue
    else {
      throw AWSError(
        response.status >= 500 ? .unavailable : .refused, "\(source) returned no credentials: status \(response.status)"
      )
    }
    return TemporaryCredentials.Lease(
      keys: AWSKeys(
        accessKeyID: id, secretKey: SecretBytes(copying: secret.utf8), sessionToken: body?["Token"]?.stringValue ?? ""),
      expires: body?["Expiration"]?.stringValue.flatMap { Timestamp(rfc3339: $0) })
  }
}

extension HTTPClient {
  /// For services at fixed addresses of the machine, which no proxy reaches.
  func sendLocally(_ request: OutboundRequest) throws(AWSError) -> OutboundResponse {
    var request = request
    request.limits = .credentials
    request.proxy = .none
    do throws(HTTPClientError) { return try Retries.brief.send(request, with: self) } catch {
      throw AWSService.failure(error, request.url)
    }
  }
}
