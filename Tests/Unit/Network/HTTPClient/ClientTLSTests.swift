import HTTPClient
import HTTPClientAPI
import HTTPServer
import HTTPServerFixture
import Primitives
import SecretMemory
import Testing
import TimeFixture

@Suite struct ClientTLSTests {
  private let client = CurlHTTPClient(variables: [:])

  private func request(_ live: LiveServer, trusting identity: Identity) -> OutboundRequest {
    var request = OutboundRequest("GET", "https://127.0.0.1:\(live.port)/")
    request.tls.authorities = identity.certificate
    return request
  }

  @Test(.needsSystemAuthorities) func onlyKnownAuthoritiesAreTrusted() throws {
    let (own, other) = (Identity(), Identity())
    let live = try LiveServer(tls: own.server) { _ in .text("") }
    var request = request(live, trusting: own)
    #expect(try client.send(request).status == 200)
    // A connection that others trust must not be used.
    request.tls.authorities = other.certificate
    let unknown = failure { () throws(HTTPClientError) in try client.send(request) }
    #expect(unknown?.kind == .tls)
    #expect(
      unknown?.description.hasPrefix("tls: failed to verify certificate: x509: certificate signed by unknown authority")
        == true)
    request.tls.authorities = ""
    #expect(kind { () throws(HTTPClientError) in try client.send(request) } == .tls)
    request.tls.skipsVerification = true
    #expect(try client.send(request).status == 200)
    request.tls.skipsVerification = false
    request.tls.authorityFile = own.certificateFile
    #expect(try client.send(request).status == 200)
    let variables = CurlHTTPClient(variables: ["SSL_CERT_FILE": own.certificateFile])
    request.tls.authorityFile = ""
    #expect(try variables.send(request).status == 200)
    request.tls.authorityFile = "/no/such.pem"
    #expect(
      failure { () throws(HTTPClientError) in try client.send(request) }
        == HTTPClientError(.invalidRequest, "Error loading CA File: open /no/such.pem: no such file or directory"))
    request.tls.authorityFile = own.keyFile
    #expect(
      failure { () throws(HTTPClientError) in try client.send(request) }
        == HTTPClientError(
          .invalidRequest, "Error loading CA File: \(own.keyFile): no certificate or crl found"))
    request.tls.authorityFile = "/dev/null"
    #expect(kind { () throws(HTTPClientError) in try client.send(request) } == .invalidRequest)
  }

  @Test func theNameIsVerified() throws {
    let identity = Identity("DNS:vault.example")
    let live = try LiveServer(tls: identity.server) { .text($0.headers["host"] ?? "") }
    var request = request(live, trusting: identity)
    let mismatch = failure { () throws(HTTPClientError) in try client.send(request) }
    #expect(mismatch?.kind == .tls)
    #expect(
      mismatch?.description.hasSuffix(
        "hostname mismatch: the certificate is for DNS:vault.example, not for 127.0.0.1") == true)
    request.tls.serverName = "vault.example"
    #expect(try client.send(request).body == Array("127.0.0.1:\(live.port)".utf8))
    request.tls.serverName = "other.example"
    #expect(kind { () throws(HTTPClientError) in try client.send(request) } == .tls)
  }

  @Test func clientCertificates() throws {
    let (identity, own, other) = (Identity(), Identity(), Identity())
    var settings = identity.server
    settings.requireClientCertificate = true
    settings.clientCAFile = own.certificateFile
    // With TLS 1.3, the client can find the connection reset before it reads why.
    settings.maxVersion = .tls12
    let live = try LiveServer(tls: settings) { .text("\($0.clientCertificates.count)") }
    var request = request(live, trusting: identity)
    #expect(kind { () throws(HTTPClientError) in try client.send(request) } == .tls)
    request.tls.certificate = own.certificate
    request.tls.key = SecretBytes(copying: own.key.utf8)
    #expect(try client.send(request).body == Array("1".utf8))
    var fromFiles = self.request(live, trusting: identity)
    (fromFiles.tls.certificateFile, fromFiles.tls.keyFile) = (own.certificateFile, own.keyFile)
    #expect(try client.send(fromFiles).body == Array("1".utf8))
    fromFiles.tls.certificateFile = "/no/such.pem"
    #expect(
      failure { () throws(HTTPClientError) in try client.send(fromFiles) }
        == HTTPClientError(
          .invalidRequest, "cannot load client certificate: open /no/such.pem: no such file or directory"))
    // Who has only the certificate does not get the connection that was made with its key.
    request.tls.key = SecretBytes(copying: other.key.utf8)
    #expect(kind { () throws(HTTPClientError) in try client.send(request) } == .invalidRequest)
    request.tls.certificate = other.certificate
    #expect(kind { () throws(HTTPClientError) in try client.send(request) } == .tls)
    request.tls.key = nil
    #expect(kind { () throws(HTTPClientError) in try client.send(request) } == .invalidRequest)
  }

  @Test func aServerWithoutTLS() throws {
    let live = try LiveServer { _ in .text("") }
    #expect(
      failure { () throws(HTTPClientError) in try client.send(request(live, trusting: Identity())) }
        == HTTPClientError(.tls, "http: server gave HTTP response to HTTPS client"))
  }

  @Test func aRequestCanCloseItsConnection() throws {
    let identity = Identity()
    let live = try LiveServer(tls: identity.server) { .text($0.protocolName) }
    var request = request(live, trusting: identity)
    request.closesConnection = true
    for _ in 0..<3 { #expect(try client.send(request).status == 200) }
    #expect(live.server.statistics.acceptedConnections == 3)
  }

  /// 50 streams that begin at once, none of which ends before all have begun, share one connection.
  @Test func streamsShareAConnection() throws {
    let identity = Identity()
    let begun = ConditionLocked(0)
    let live = try LiveServer(tls: identity.server) { request in
      HTTPResponse(
        status: 200,
        body: .stream { writer in
          begun.update { $0 += 1 }
          _ = begun.wait(atMost: .hangLimit) { $0 == 50 ? true : nil }
          try writer.write(Array(request.protocolName.utf8))
        })
    }
    let request = request(live, trusting: identity)
    let received = inParallel(50) { [client] _ in
      var text = ""
      _ = try? client.stream(request) { piece in
        text += String(decoding: piece, as: UTF8.self)
        return true
      }
      return text
    }
    #expect(received.count == 50 && received.allSatisfy { $0 == "HTTP/2.0" })
    #expect(live.server.statistics.acceptedConnections == 1)
  }
}
