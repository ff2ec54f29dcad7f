import EngineAPI
import HTTPServer
import Primitives
import Testing

@testable import Gateway

struct ForwardingTests {
  struct Case: Sendable {
    var peer = "10.0.0.1"
    var headers: [String] = []
    var hopSkips = 0
    var rejectsUnauthorised = true
    var rejectsAbsent = true
    /// Nil if the request is refused.
    var client: String?
    var port = 0
  }

  static let cases = [
    Case(client: nil),
    Case(rejectsAbsent: false, client: "10.0.0.1"),
    Case(headers: ["198.51.100.7"], client: "198.51.100.7"),
    // The trusted proxy has added the last address. The client could have forged the others.
    Case(headers: ["203.0.113.9, 198.51.100.7"], client: "198.51.100.7"),
    Case(headers: ["203.0.113.9", " 198.51.100.7 "], client: "198.51.100.7"),
    Case(headers: ["203.0.113.9, 198.51.100.7"], hopSkips: 1, client: "203.0.113.9"),
    Case(headers: ["203.0.113.9", "198.51.100.7"], hopSkips: 1, client: "203.0.113.9"),
    Case(headers: ["203.0.113.9, 198.51.100.7"], hopSkips: 2, client: nil),
    Case(peer: "192.0.2.1", headers: ["198.51.100.7"], client: nil),
    Case(peer: "192.0.2.1", headers: ["198.51.100.7"], rejectsUnauthorised: false, client: "192.0.2.1"),
    Case(peer: "192.0.2.1", rejectsAbsent: false, client: "192.0.2.1"),
    Case(headers: ["198.51.100.7:4711"], client: "198.51.100.7", port: 4711),
    Case(headers: ["[2001:DB8::7]:4711"], client: "2001:db8::7", port: 4711),
    Case(headers: ["2001:db8::7"], client: "2001:db8::7"),
    Case(headers: ["[2001:db8::7]"], client: "2001:db8::7"),
    Case(headers: ["::ffff:198.51.100.7"], client: "198.51.100.7"),
    Case(headers: ["unknown"], client: nil),
    Case(headers: ["198.51.100.7:http"], client: nil),
    Case(headers: ["198.51.100.7:"], client: nil),
    Case(peer: "", headers: ["198.51.100.7"], client: nil),
  ]

  @Test(arguments: cases) func findsTheClientsAddress(_ expected: Case) throws {
    let block = try #require(AddressBlock("10.0.0.0/8"))
    let settings = ForwardingSettings(
      authorised: [block], hopSkips: expected.hopSkips, rejectsUnauthorised: expected.rejectsUnauthorised,
      rejectsAbsent: expected.rejectsAbsent)
    let request = HTTPRequest(
      method: "GET", path: "/v1/a", headers: HTTPHeaders(expected.headers.map { ("X-Forwarded-For", $0) }),
      remoteAddress: expected.peer, remotePort: 5)
    guard let client = expected.client else {
      #expect(throws: EngineError.self) { try Forwarding.client(of: request, settings) }
      return
    }
    let found = try Forwarding.client(of: request, settings)
    #expect(found.address == client)
    #expect(found.port == (client == expected.peer ? 5 : expected.port))
  }

  @Test func ignoresTheHeaderWithoutTrustedProxies() throws {
    let request = HTTPRequest(
      method: "GET", path: "/v1/a", headers: HTTPHeaders([("X-Forwarded-For", "198.51.100.7")]),
      remoteAddress: "10.0.0.1", remotePort: 5)
    #expect(try Forwarding.client(of: request, ForwardingSettings()).address == "10.0.0.1")
  }
}

/// Client certificates that a proxy passes on in a header.
struct ForwardedCertificateTests {
  private static let pem = "-----BEGIN CERTIFICATE-----\nAQID\n-----END CERTIFICATE-----\n"

  private func certificates(
    _ values: [String], from peer: String = "10.0.0.1", tls: Bool = true, _ decoders: [ClientCertificateHeader.Decoder]
  ) throws -> [[UInt8]]? {
    var settings = ForwardingSettings(authorised: [try #require(AddressBlock("10.0.0.0/8"))])
    settings.clientCertificateHeader = ClientCertificateHeader(name: "X-Client-Cert", decoders: decoders)
    let request = HTTPRequest(
      method: "GET", path: "/v1/a", headers: HTTPHeaders(values.map { ("X-Client-Cert", $0) }), remoteAddress: peer,
      remotePort: 5, isTLS: tls, clientCertificates: [[9]])
    return try Forwarding.clientCertificates(of: request, settings)
  }

  @Test func decodesTheHeader() throws {
    let escaped = Self.pem.replacing("\n", with: "%0A").replacing(" ", with: "%20")
    #expect(try certificates([escaped], [.percentEncoding, .pem]) == [[1, 2, 3]])
    #expect(try certificates([escaped + escaped], [.percentEncoding, .pem]) == [[1, 2, 3], [1, 2, 3]])
    #expect(try certificates(["AQID,BAUG"], [.base64]) == [[1, 2, 3], [4, 5, 6]])
    for value in ["%", "abc", "AQID"] {
      #expect(throws: EngineError.self) { try certificates([value], [.percentEncoding, .pem]) }
    }
    #expect(throws: EngineError.self) { try certificates(["?"], [.base64]) }
  }

  @Test func decodesLists() throws {
    #expect(try certificates([":AQID:"], [.base64]) == [[1, 2, 3]])
    #expect(try certificates([":AQID:, :BAUG:"], [.base64]) == [[1, 2, 3], [4, 5, 6]])
    #expect(try certificates(["%01%02,%03"], [.percentEncoding]) == [[1, 2], [3]])
    for pem in [Self.pem, Self.pem.trimmingWhitespace()] {
      for comma in [",", ", ", "%2C"] {
        let list = [String](repeating: PercentEncoding.encode(pem), count: 10).joined(separator: comma)
        #expect(try certificates([list], [.percentEncoding, .pem]) == [[UInt8]](repeating: [1, 2, 3], count: 10))
      }
    }
    for value in [":", "::", ":AQID", "AQID,?", "?,AQID"] {
      #expect(throws: EngineError.self) { try certificates([value], [.base64]) }
    }
  }

  @Test func onlyProxiesMaySendTheHeader() throws {
    #expect(try certificates(["AQID"], from: "192.0.2.1", [.base64]) == [[9]])
    #expect(try certificates(["AQID"], tls: false, [.base64]) == nil)
  }

  /// Otherwise, clients without a certificate would log in as the proxy.
  @Test func theProxysOwnCertificateDoesNotCount() throws {
    #expect(try certificates([], [.base64]) == [])
    #expect(try certificates([""], [.base64]) == [])
  }

  /// A proxy that adds its header to the client's.
  @Test func twoHeadersAreRefused() throws {
    #expect(throws: EngineError.invalid("the header x-client-cert occurs more than once")) {
      try certificates(["AQID", "BAUG"], [.base64])
    }
  }
}
