import HTTPClientAPI
import HTTPServer
import HTTPServerFixture
import Primitives
import SecretMemory
import Testing

@testable import HTTPClient

@Suite struct RedirectTests {
  @Test func onlyAsManyAsAllowed() throws {
    let live = try LiveServer { request in
      let number = Int(request.path.dropFirst()) ?? 0
      if number == 0 { return .text("\(request.method) \(request.body.count)") }
      return .text("moved", status: 302, headers: [("Location", "/\(number - 1)")])
    }
    let client = CurlHTTPClient(variables: [:])
    var request = OutboundRequest("POST", "http://127.0.0.1:\(live.port)/2", body: [1, 2])
    #expect(try client.send(request).status == 302)
    request.maxRedirects = 1
    #expect(try client.send(request)[header: "location"] == "/0")
    request.maxRedirects = 2
    #expect(try client.send(request).body == Array("GET 0".utf8))
    var received = ""
    _ = try client.stream(request) { piece in
      received += String(decoding: piece, as: UTF8.self)
      return true
    }
    #expect(received == "GET 0")
  }

  private func next(
    _ status: Int, _ location: String, _ method: String = "GET", body: [UInt8]? = nil,
    from url: String = "https://a/b/c"
  ) -> OutboundRequest? {
    var request = OutboundRequest(
      method, url,
      headers: [("Accept", "a"), ("X-Vault-Token", "t"), ("Authorization", "b"), ("Content-Type", "c")], body: body)
    request.maxRedirects = 5
    request.tls.certificate = "c"
    request.tls.key = SecretBytes(copying: [1])
    return Redirect.next(
      after: OutboundResponse(status: status, headers: [("location", location)]), to: request)
  }

  @Test func credentialsStayWithTheirHost() throws {
    let same = try #require(next(307, "d?e", "POST", body: [1]))
    #expect(same.url == "https://a/b/d?e" && same.method == "POST" && same.body == [1] && same.headers.count == 4)
    #expect(same.maxRedirects == 4 && same.tls.certificate == "c")
    for url in ["https://other/", "https://a:444/", "//other/"] {
      let other = try #require(next(302, url))
      #expect(other.headers.map(\.name) == ["Accept"] && other.tls.certificate.isEmpty && other.tls.key == nil)
    }
    // A body can contain credentials, too.
    #expect(next(307, "https://other/", "POST", body: [1]) == nil)
    #expect(next(303, "https://other/", "POST", body: [1])?.body == nil)
  }

  @Test func redirectsThatAreNotFollowed() {
    #expect(next(302, "http://a/b/c") == nil)
    #expect(next(302, "file:///etc/passwd") == nil)
    #expect(next(302, "https://") == nil)
    #expect(next(304, "/x") == nil)
    #expect(next(200, "/x") == nil)
    #expect(next(301, "https://a/", from: "http://a/")?.url == "https://a/")
  }
}
