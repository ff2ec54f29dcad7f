import HTTPClient
import HTTPClientAPI
import HTTPServer
import HTTPServerFixture
import Primitives
import Testing
import TimeFixture

@Suite struct ProxyTests {
  /// The proxy responds itself. The host does not exist, so nobody else could.
  @Test func plainRequestsGoToTheProxy() throws {
    let proxy = try LiveServer { .text("\($0.headers["host"] ?? "") \($0.path)") }
    let client = CurlHTTPClient(variables: ["HTTP_PROXY": "127.0.0.1:\(proxy.port)", "NO_PROXY": "b.invalid"])
    let response = try client.send(OutboundRequest("GET", "http://a.invalid/path"))
    #expect(response.body == Array("a.invalid /path".utf8))
    #expect(kind { () throws(HTTPClientError) in try client.send(OutboundRequest("GET", "http://b.invalid/")) } != nil)
    var request = OutboundRequest("GET", "http://a.invalid/")
    request.proxy = .none
    #expect(kind { () throws(HTTPClientError) in try client.send(request) } == .unreachable)
  }

  @Test func secureRequestsGoThroughATunnel() throws {
    let identity = Identity("DNS:a.invalid")
    let live = try LiveServer(tls: identity.server) { .text($0.headers["host"] ?? "") }
    let heads = Locked<[String]>([])
    let port = live.port
    let proxy = try SocketServer { peer in
      guard let head = peer.head() else { return }
      let isFirst = heads.withLock { heads in
        heads.append(head)
        return heads.count == 1
      }
      if isFirst { return peer.send("HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n") }
      peer.send("HTTP/1.1 200 OK\r\nX-Proxy: yes\r\n\r\n")
      peer.relay(toPort: port)
    }
    let client = CurlHTTPClient(variables: ["HTTPS_PROXY": "http://127.0.0.1:\(proxy.port)"])
    var request = OutboundRequest("GET", "https://a.invalid/", headers: [("Authorization", "secret")])
    request.tls.authorities = Identity().certificate
    request.tls.authorities = identity.certificate
    #expect(
      failure { () throws(HTTPClientError) in try client.send(request) }
        == HTTPClientError(.unreachable, "proxy: answered 503"))
    let response = try client.send(request)
    #expect(response.body == Array("a.invalid".utf8) && response[header: "X-Proxy"] == nil)
    let head = try #require(heads.withLock { $0.last })
    #expect(head.hasPrefix("CONNECT a.invalid:443 HTTP/1.1\r\n") && !head.contains("secret"))
  }

  @Test func aTunnelWithoutAHandshakeHasCarriedNoRequest() throws {
    let time = Stopwatch()
    let proxy = try SocketServer { peer in
      guard peer.head() != nil else { return }
      peer.send("HTTP/1.1 200 OK\r\n\r\n")
      time.start()
      while peer.head() != nil {}
    }
    defer { proxy.stop() }
    let client = CurlHTTPClient(variables: ["HTTPS_PROXY": "http://127.0.0.1:\(proxy.port)"], clock: time.clock)
    var request = OutboundRequest("POST", "https://a.invalid/")
    request.tls.authorities = Identity().certificate
    request.limits.connect = .milliseconds(500)
    let error = failure { () throws(HTTPClientError) in try client.send(request) }
    #expect(error?.kind == .timeout)
    #expect(error?.mayHaveArrived == false)
  }

  @Test(.needsSystemAuthorities) func proxiesWithTLS() throws {
    let identity = Identity()
    let proxy = try LiveServer(tls: identity.server) { .text($0.headers["host"] ?? "") }
    let trusting = CurlHTTPClient(variables: ["SSL_CERT_FILE": identity.certificateFile])
    var request = OutboundRequest("GET", "http://a.invalid/")
    request.proxy = .url("https://127.0.0.1:\(proxy.port)")
    #expect(try trusting.send(request).body == Array("a.invalid".utf8))
    let other = CurlHTTPClient(variables: [:])
    #expect(kind { () throws(HTTPClientError) in try other.send(request) } == .tls)
  }

  @Test func exceptions() {
    let rules = ProxyRules(variables: [
      "http_proxy": "p", "https_proxy": "s",
      "no_proxy": "a.example, .b.example,10.0.0.0/8,192.0.2.1:81,c.example:81,*.d.example,",
    ])
    for (host, port, expected) in [
      ("x.example", 80, "p"), ("a.example", 80, nil), ("x.A.example", 80, nil), ("xa.example", 80, "p"),
      ("b.example", 80, "p"), ("x.b.example", 80, nil), ("10.1.2.3", 80, nil), ("11.1.2.3", 80, "p"),
      ("192.0.2.1", 80, "p"), ("192.0.2.1", 81, nil), ("c.example", 80, "p"), ("x.c.example", 81, nil),
      ("localhost", 80, nil), ("127.0.0.9", 80, nil), ("[::1]", 80, nil), ("[2001:db8::1]", 80, "p"),
      ("x.d.example", 80, nil), ("d.example", 80, "p"), ("xd.example", 80, "p"),
    ] as [(String, UInt16, String?)] {
      #expect(rules.proxy(isSecure: false, host: host, port: port) == expected, "\(host):\(port)")
    }
    #expect(rules.proxy(isSecure: true, host: "x.example", port: 443) == "s")
    #expect(ProxyRules(variables: ["HTTP_PROXY": "p", "REQUEST_METHOD": "GET"]).plain.isEmpty)
    #expect(
      ProxyRules(variables: ["HTTP_PROXY": "p", "NO_PROXY": "*"]).proxy(isSecure: false, host: "a", port: 1) == nil)
  }
}
