import Primitives
import Testing

@testable import DNSClient

/// Responds without a network, and counts the queries.
private final class ScriptedTransport: DNSTransport {
  typealias Response = @Sendable (_ question: [UInt8], _ server: SocketAddress, _ overTCP: Bool) -> [UInt8]?
  private let respond: Response
  let queries = Locked<[String]>([])

  init(_ respond: @escaping Response) { self.respond = respond }

  func exchange(
    _ query: [UInt8], with server: SocketAddress, overTCP: Bool, within limit: TimeSpan, accepts: ([UInt8]) -> Bool
  ) throws(DNSFailure) -> [UInt8] {
    queries.withLock { $0.append("\(server.host) \(overTCP ? "tcp" : "udp")") }
    guard let message = respond(query, server, overTCP) else { throw .timeout }
    #expect(accepts(message))
    return message
  }
}

@Suite struct ResolverTests {
  private static let servers = [1, 2].compactMap { SocketAddress(address: [192, 0, 2, $0], port: 53) }

  private func resolver(_ response: @escaping ScriptedTransport.Response) -> (DNSResolver, ScriptedTransport) {
    let transport = ScriptedTransport(response)
    return (DNSResolver(servers: Self.servers, transport: transport, random: .seeded(1)), transport)
  }

  /// Turns a query into its response: with these records after the question.
  private static func respond(
    _ query: [UInt8], flags: UInt16 = 0x8180, _ records: [(type: UInt16, name: [UInt8], data: [UInt8])]
  ) -> [UInt8] {
    var message = query
    message.replaceSubrange(2..<4, with: [UInt8(flags >> 8), UInt8(flags & 0xFF)])
    message[7] = UInt8(records.count)
    for record in records {
      message += record.name + [0, UInt8(record.type), 0, 1, 0, 0, 0, 60, 0, UInt8(record.data.count)] + record.data
    }
    return message
  }

  private static func isAsked(_ name: String, _ query: [UInt8]) -> Bool {
    query.dropFirst(12).starts(with: DomainName(name)!.encoded)
  }

  @Test func followsAliases() throws {
    let target = DomainName("target.example.net")!.encoded
    let (resolver, _) = resolver { query, _, _ in
      Self.isAsked("target.example.net", query)
        ? Self.respond(query, [(16, asked, [2, 104, 105])]) : Self.respond(query, [(5, asked, target)])
    }
    #expect(try resolver.texts(of: "_acme-challenge.example.com") == [Array("hi".utf8)])
    let (circular, _) = self.resolver { query, _, _ in
      Self.respond(query, [(5, asked, DomainName(Self.isAsked("a.b", query) ? "c.d" : "a.b")!.encoded)])
    }
    #expect(throws: DNSFailure.tooManyAliases) { try circular.texts(of: "a.b") }
  }

  /// Asking again would bring the same response, without an end.
  @Test func ignoresAliasesOfOtherNames() {
    let (resolver, transport) = resolver { [responses = Locked(0)] query, _, _ in
      let isAllowed = responses.withLock { count in
        count += 1
        return count < 10
      }
      let other = DomainName("other.example.net")!.encoded
      return isAllowed ? Self.respond(query, [(5, other, DomainName("target.example.net")!.encoded)]) : nil
    }
    #expect(throws: DNSFailure.noRecords) { try resolver.texts(of: "example.com") }
    #expect(transport.queries.withLock { $0.count } == 1)
  }

  @Test func asksOverTCPAfterTruncation() throws {
    let (resolver, transport) = resolver { query, _, overTCP in
      overTCP ? Self.respond(query, [(16, asked, [1, 97])]) : Self.respond(query, flags: 0x8380, [])
    }
    #expect(try resolver.texts(of: "example.com") == [[97]])
    #expect(transport.queries.withLock { $0 } == ["192.0.2.1 udp", "192.0.2.1 tcp"])
  }

  @Test func asksTheNextServer() throws {
    let (resolver, transport) = resolver { query, server, _ in
      server.host == "192.0.2.1" ? nil : Self.respond(query, [(16, asked, [1, 97])])
    }
    #expect(try resolver.texts(of: "example.com") == [[97]])
    #expect(transport.queries.withLock { $0 } == ["192.0.2.1 udp", "192.0.2.2 udp"])
    let (silent, attempts) = self.resolver { _, _, _ in nil }
    #expect(throws: DNSFailure.timeout) { try silent.texts(of: "example.com") }
    #expect(attempts.queries.withLock { $0.count } == 4)
  }

  @Test func findsAddressesOfBothKinds() throws {
    let (resolver, _) = resolver { query, _, _ in
      query[query.count - 3] == 1
        ? Self.respond(query, [(1, asked, [192, 0, 2, 7]), (1, asked, [192, 0, 2, 8])])
        : Self.respond(query, [(28, asked, Array(repeating: 9, count: 16))])
    }
    #expect(try resolver.addresses(of: "example.com").map(\.count) == [4, 4, 16])
    let (v6, _) = self.resolver { query, _, _ in
      query[query.count - 3] == 1
        ? Self.respond(query, []) : Self.respond(query, [(28, asked, Array(repeating: 9, count: 16))])
    }
    #expect(try v6.addresses(of: "example.com").map(\.count) == [16])
  }

  @Test func explainsFailures() {
    let (missing, _) = resolver { query, _, _ in Self.respond(query, flags: 0x8183, []) }
    #expect(throws: DNSFailure.noSuchName) { try missing.texts(of: "example.com") }
    #expect(throws: DNSFailure.noSuchName) { try missing.addresses(of: "example.com") }
    let (empty, _) = resolver { query, _, _ in Self.respond(query, []) }
    #expect(throws: DNSFailure.noRecords) { try empty.addresses(of: "example.com") }
    let (refusing, _) = resolver { query, _, _ in Self.respond(query, flags: 0x8185, []) }
    #expect(throws: DNSFailure.refused(5)) { try refusing.texts(of: "example.com") }
    #expect(throws: DNSFailure.invalidName) { try empty.texts(of: "a..b") }
  }
}
