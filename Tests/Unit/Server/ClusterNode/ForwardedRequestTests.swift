import HTTPClientAPI
import HTTPServer
import Primitives
import Testing

@testable import ClusterNode

@Suite struct ForwardedRequestTests {
  /// What the leader's HTTP server reads of a request that a standby sends.
  private func arrived(_ request: HTTPRequest) -> HTTPRequest {
    var outbound = OutboundRequest(request.method, "https://leader" + request.path)
    ForwardedRequest.write(request, to: &outbound)
    return HTTPRequest(
      method: outbound.method, path: request.path, query: request.query,
      headers: HTTPHeaders(outbound.headers.map { ($0.name.lowercased(), $0.value) }), body: outbound.body ?? [],
      remoteAddress: "10.0.0.9", remotePort: 1, isTLS: true, clientCertificates: [[9]])
  }

  @Test func theLeaderSeesTheClient() throws {
    let request = HTTPRequest(
      method: "LIST", path: "/v1/secret/a%20b", query: "after=c",
      headers: HTTPHeaders([("x-vault-token", "t"), ("host", "standby"), ("x-forwarded-for", "1.2.3.4")]),
      body: Array("{}".utf8), listener: 2, remoteAddress: "fe80::1", remotePort: 77, isTLS: true,
      protocolName: "HTTP/2.0", clientCertificates: [[1, 2], [3]])
    let read = try #require(ForwardedRequest.read(arrived(request)))
    #expect(read.remoteAddress == "fe80::1" && read.remotePort == 77 && read.listener == 2)
    #expect(read.isTLS && read.protocolName == "HTTP/2.0" && read.clientCertificates == [[1, 2], [3]])
    #expect(read.headers["x-vault-token"] == "t" && read.headers["x-forwarded-for"] == "1.2.3.4")
    #expect(read.headers["host"] == nil && read.headers.count == 2 && read.body == request.body)
  }

  @Test func clientsCannotPretendToBeOthers() throws {
    let request = HTTPRequest(
      method: "GET", path: "/v1/a",
      headers: HTTPHeaders([
        ("coffer-peer-client", "0 true HTTP/1.1 1 9.9.9.9"), ("coffer-peer-client-certificate", "AQ=="),
      ]),
      remoteAddress: "")
    let read = try #require(ForwardedRequest.read(arrived(request)))
    #expect(read.remoteAddress == "" && !read.isTLS && read.clientCertificates.isEmpty && read.headers.count == 0)
    #expect(ForwardedRequest.read(HTTPRequest(method: "GET", path: "/v1/a")) == nil)
  }
}
