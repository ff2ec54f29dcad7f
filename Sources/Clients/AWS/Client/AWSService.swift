internal import AWSSignature
package import HTTPClientAPI
package import Primitives

/// A service in one region, to which requests go with a signature.
package struct AWSService: Sendable {
  /// The URL without a slash at its end.
  package let endpoint: String
  private let signer: RequestSigner
  private let credentials: any AWSCredentialSource
  private let http: any HTTPClient
  private let clock: WallClock

  package init(
    _ name: String, region: String, endpoint: String, credentials: any AWSCredentialSource, http: any HTTPClient,
    clock: WallClock
  ) {
    signer = RequestSigner(region: region, service: name)
    self.endpoint = endpoint.withoutTrailingSlash
    self.credentials = credentials
    self.http = http
    self.clock = clock
  }

  /// Signs and sends the request. Returns the response whatever its status.
  package func send(_ request: OutboundRequest) throws(AWSError) -> OutboundResponse {
    let signed = try sign(request)
    do throws(HTTPClientError) { return try http.send(signed) } catch { throw Self.failure(error, endpoint) }
  }

  /// Passes the body of a 2xx response on while it arrives.
  package func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(AWSError) -> OutboundResponse {
    let signed = try sign(request)
    do throws(HTTPClientError) { return try http.stream(signed, receive: receive) } catch {
      throw Self.failure(error, endpoint)
    }
  }

  private func sign(_ request: OutboundRequest) throws(AWSError) -> OutboundRequest {
    let keys = try credentials.keys()
    do throws(HTTPClientError) { return try signer.sign(request, with: keys, at: clock.now()) } catch {
      throw Self.failure(error, endpoint)
    }
  }

  static func failure(_ error: HTTPClientError, _ endpoint: String) -> AWSError {
    AWSError(error.kind == .invalidRequest ? .refused : .unavailable, "\(endpoint): \(error)")
  }
}
