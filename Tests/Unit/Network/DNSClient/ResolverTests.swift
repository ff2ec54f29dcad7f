import DNSClient
import NameServerFixture
import Primitives
import Testing
import TimeFixture

@Suite struct ResolverTests {
  private static let hi: [(type: UInt8, name: String?, data: [UInt8])] = [(16, nil, [2, 104, 105])]

  private func texts(
    of name: String = "example.com", from servers: NameServer..., limit: TimeSpan = .hangLimit
  ) throws(DNSFailure) -> [String] {
    defer { withExtendedLifetime(servers) {} }
    let resolver = DNSResolver(servers: servers.map(\.address), attemptLimit: limit)
    return try resolver.texts(of: name).map { String(decoding: $0, as: UTF8.self) }
  }

  private func addresses(from server: NameServer) throws(DNSFailure) -> [[UInt8]] {
    defer { withExtendedLifetime(server) {} }
    return try DNSResolver(servers: [server.address], attemptLimit: .hangLimit).addresses(of: "example.com")
  }

  @Test func followsAliases() throws {
    let target = NameServer.encoded("Target.example.net")
    let server = NameServer { [$0.response($0.name == "target.example.net" ? Self.hi : [(5, nil, target)])] }
    #expect(try texts(of: "_acme-challenge.example.com", from: server) == ["hi"])
    let circular = NameServer { [$0.response([(5, nil, NameServer.encoded($0.name == "a.b" ? "c.d" : "a.b"))])] }
    #expect(throws: DNSFailure.tooManyAliases) { try texts(of: "a.b", from: circular) }
  }

  @Test func takesTheJoinedTextsAtTheEndOfAChainInOneResponse() throws {
    let server = NameServer {
      [
        $0.response([
          (5, nil, NameServer.encoded("x.y")), (1, "x.y", [192, 0, 2, 1]), (16, "X.y", [2, 97, 98, 0, 1, 99]),
          (16, "other", [1, 100]), (99, "x.y", [1, 2, 3]),
        ])
      ]
    }
    #expect(try texts(from: server) == ["abc"])
    #expect(server.queries.count == 1)
  }

  /// Asking again would bring the same response, without an end.
  @Test func ignoresAliasesOfOtherNames() {
    let server = NameServer { [$0.response([(5, "other.example.net", NameServer.encoded("target.example.net"))])] }
    #expect(throws: DNSFailure.noRecords) { try texts(from: server) }
    #expect(server.queries.count == 1)
  }

  @Test func ignoresTheResponseToAnotherQuery() throws {
    let server = NameServer { query in
      var forged = query.response([(16, nil, [1, 120])])
      forged[0] ^= 1
      return [forged, query.response(Self.hi)]
    }
    #expect(try texts(from: server) == ["hi"])
  }

  @Test func asksOverTCPAfterTruncation() throws {
    let server = NameServer { [$0.isOverTCP ? $0.response(Self.hi) : $0.response(flags: 0x8380, [])] }
    #expect(try texts(from: server) == ["hi"])
    #expect(server.queries.map(\.isOverTCP) == [false, true])
  }

  @Test func asksTheNextServer() throws {
    let failing = NameServer { [$0.response(flags: 0x8182, [])] }
    #expect(try texts(from: failing, NameServer { [$0.response(Self.hi)] }) == ["hi"])
    #expect(failing.queries.count == 1)
  }

  @Test func asksEachSilentServerTwice() {
    let (first, second) = (NameServer { _ in [] }, NameServer { _ in [] })
    #expect(throws: DNSFailure.timeout) { try texts(from: first, second, limit: .milliseconds(20)) }
    #expect(eventually { [first, second].map(\.queries.count) == [2, 2] })
  }

  @Test func findsAddressesOfBothKinds() throws {
    let v6 = [UInt8](repeating: 9, count: 16)
    for known in [[[192, 0, 2, 7], [192, 0, 2, 8], v6], [v6]] {
      let zone = NameServer.Zone(addresses: ["example.com": known])
      #expect(try addresses(from: NameServer { zone.respond(to: $0) }) == known)
    }
  }

  @Test func explainsFailures() {
    let missing = NameServer { [$0.response(flags: 0x8183, [])] }
    #expect(throws: DNSFailure.noSuchName) { try texts(from: missing) }
    #expect(throws: DNSFailure.noSuchName) { try addresses(from: missing) }
    let empty = NameServer { [$0.response([])] }
    #expect(throws: DNSFailure.noRecords) { try addresses(from: empty) }
    #expect(throws: DNSFailure.refused(5)) { try texts(from: NameServer { [$0.response(flags: 0x8185, [])] }) }
    #expect(throws: DNSFailure.invalidName) { try texts(of: "a..b", from: empty) }
    #expect(throws: DNSFailure.unreachable) { try texts() }
  }

  /// Each query ends, whatever is changed in the records of its response.
  @Test func survivesDamagedResponses() {
    let random = RandomSource.seeded(3)
    let server = NameServer { query in
      let whole = query.response([(5, nil, NameServer.encoded("x.y")), (16, "x.y", [3, 97, 98, 99])])
      var message = whole
      message[query.message.count + Int(random.below(UInt64(whole.count - query.message.count)))] = random.bytes(1)[0]
      return [message, whole]
    }
    let results = (0..<300).map { _ in try? texts(from: server) }
    #expect(results.contains(["abc"]))
    #expect(results.contains(nil))
  }
}
