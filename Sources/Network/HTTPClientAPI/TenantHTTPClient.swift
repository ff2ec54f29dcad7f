package import Primitives

extension HTTPClient {
  /// A client whose requests, and the redirects that follow them, have only this access.
  package func limited(to access: OutboundAccess) -> any HTTPClient {
    access.isTenant ? TenantHTTPClient(http: self, access: access) : self
  }
}

/// The only HTTP client that a tenant's mount has.
private struct TenantHTTPClient: HTTPClient {
  let http: any HTTPClient
  let access: OutboundAccess

  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    try http.send(restricted(request))
  }

  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    try http.stream(restricted(request), receive: receive)
  }

  private func restricted(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundRequest {
    let tls = request.tls
    let files: [String] = [tls.authorityFile, tls.authorityFolder, tls.certificateFile, tls.keyFile]
    guard request.unixSocket == nil, files.allSatisfy(\.isEmpty) else {
      throw HTTPClientError(.invalidRequest, OutboundAccess.refusal(of: "files and Unix sockets"))
    }
    // A proxy chooses the address itself, and that of the environment trusts the server.
    if case .url = request.proxy { throw HTTPClientError(.invalidRequest, OutboundAccess.refusal(of: "a proxy")) }
    var request = request
    request.proxy = .none
    request.access = access
    return request
  }
}
