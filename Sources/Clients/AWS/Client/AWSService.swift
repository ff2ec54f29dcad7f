internal import AWSSignature
package import HTTPClientAPI
internal import JSONText
package import Primitives
package import RequestRetries
internal import XMLText

/// A service in one region, to which requests go with a signature.
package struct AWSService: Sendable {
  /// The URL without a slash at its end.
  package let endpoint: String
  package var retries = Retries.brief
  private let signer: RequestSigner
  private let credentials: any AWSCredentialSource
  private let http: any HTTPClient
  private let clock: WallClock

  package init(
    _ name: String, region: String, endpoint: String, credentials: any AWSCredentialSource, http: any HTTPClient,
    clock: WallClock
  ) {
    signer = RequestSigner(region: name == "iam" ? AWSPartition(region: region).usersRegion : region, service: name)
    self.endpoint = AWSEndpoint.url(endpoint)
    self.credentials = credentials
    self.http = http
    self.clock = clock
  }

  /// Signs and sends the request, again if it fails with a transient error. Returns the response whatever its status.
  package func send(_ request: OutboundRequest) throws(AWSError) -> OutboundResponse {
    do {
      return try retries.send(isIdempotent: request.isIdempotent, failure: Self.transientFailure) {
        try http.send(try sign(request))
      }
    } catch { throw failure(error) }
  }

  /// Passes the body of a 2xx response on while it arrives.
  package func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(AWSError) -> OutboundResponse {
    do {
      return try retries.stream(with: http, failure: Self.transientFailure, receive: receive) { try sign(request) }
    } catch { throw failure(error) }
  }

  private func sign(_ request: OutboundRequest) throws -> OutboundRequest {
    try signer.sign(request, with: try credentials.keys(), at: clock.now())
  }

  private static let throttlingCodes: StringSet = [
    "Throttling", "ThrottlingException", "RequestLimitExceeded", "RequestThrottled", "SlowDown",
    "TooManyRequestsException", "ConcurrentModification", "ThrottledException", "RequestThrottledException",
    "EC2ThrottledException", "LimitExceededException", "BandwidthLimitExceeded", "PriorRequestNotComplete",
  ]

  /// Many services of AWS use status 400 for transient failures, and S3 can even report one after status 200.
  package static func transientFailure(_ response: OutboundResponse) -> Retries.Failure? {
    let code = errorCode(response) ?? ""
    if throttlingCodes.contains(code) { return .notBegun }
    if ["RequestTimeout", "RequestTimeoutException", "InternalError", "IDPCommunicationError"].contains(code) {
      return .unknown
    }
    return Retries.Failure(status: response.status)
  }

  private static func errorCode(_ response: OutboundResponse) -> String? {
    guard response.body.count <= 16 << 10 else { return nil }
    guard response.body.first == UInt8(ascii: "{") else {
      return XMLDocument(response.body).texts("Code", in: "Error").first
    }
    // A successful response can contain a key, which needs no further copy. A type can have a namespace.
    let type = response.status < 400 ? nil : (try? JSONParser.parse(response.body))?["__type"]?.stringValue
    return type?.utf8.split(separator: UInt8(ascii: "#")).last.map { String(decoding: $0, as: UTF8.self) }
  }

  private func failure(_ error: any Error) -> AWSError {
    if let error = error as? HTTPClientError { return Self.failure(error, endpoint) }
    return error as? AWSError ?? AWSError(.unavailable, "\(endpoint): \(error)")
  }

  static func failure(_ error: HTTPClientError, _ endpoint: String) -> AWSError {
    AWSError(error.kind == .invalidRequest ? .refused : .unavailable, "\(endpoint): \(error)")
  }
}
