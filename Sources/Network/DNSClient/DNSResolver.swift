package import Primitives

/// Why a name has no answer.
package enum DNSFailure: Error, Sendable, Equatable, CustomStringConvertible {
  case invalidName
  case noSuchName
  /// The name exists, but has no records of this type.
  case noRecords
  /// No name server responded in time.
  case timeout
  case unreachable
  /// The response code of the name server, such as 2 for "server failure" and 5 for "refused".
  case refused(UInt8)
  case malformedResponse
  case tooManyAliases

  package var description: String {
    switch self {
    case .invalidName: "the name is not valid"
    case .noSuchName: "the name does not exist"
    case .noRecords: "the name has no such records"
    case .timeout: "the name server did not answer in time"
    case .unreachable: "the name server is not reachable"
    case .refused(let code): "the name server answered with the error code \(code)"
    case .malformedResponse: "the response of the name server is malformed"
    case .tooManyAliases: "the name has too many aliases"
    }
  }
}

/// Asks recursive name servers for records, and follows aliases.
///
/// c-ares parses the responses, but its resolver is not used. That one varies the time limit from attempt to attempt,
/// takes options from the machine, and does not ask again for the target of an alias, which delegated challenges need.
package struct DNSResolver: Sendable {
  private static let maxAliases = 8

  private let servers: [SocketAddress]
  private let transport: any DNSTransport
  private let random: RandomSource
  private let attemptLimit: TimeSpan
  private let attempts: Int

  /// - Parameters:
  ///   - servers: asked in turn until one responds.
  ///   - attempts: how often each server is asked.
  package init(
    servers: [SocketAddress], transport: any DNSTransport = NetworkDNSTransport(), random: RandomSource = .system,
    attemptLimit: TimeSpan = .seconds(3), attempts: Int = 2
  ) {
    self.servers = servers
    self.transport = transport
    self.random = random
    self.attemptLimit = attemptLimit
    self.attempts = attempts
  }

  /// The IPv4 addresses of the name, then its IPv6 addresses.
  package func addresses(of name: String) throws(DNSFailure) -> [[UInt8]] {
    var found: [[UInt8]] = []
    var failure = DNSFailure.noRecords
    for type in [DNSRecordType.a, .aaaa] {
      do throws(DNSFailure) {
        for case .address(let address) in try values(of: name, type) { found.append(address) }
      } catch {
        if error != .noRecords { failure = error }
        if error == .noSuchName { break }
      }
    }
    if found.isEmpty { throw failure }
    return found
  }

  /// The TXT records of the name, each as one string.
  package func texts(of name: String) throws(DNSFailure) -> [[UInt8]] {
    var found: [[UInt8]] = []
    for case .text(let text) in try values(of: name, .txt) { found.append(text) }
    return found
  }

  private func values(of text: String, _ type: DNSRecordType) throws(DNSFailure) -> [DNSRecord.Value] {
    guard var name = DomainName(text) else { throw .invalidName }
    var aliases = 0
    while true {
      let asked = name
      let records = try ask(DNSQuestion(asked, type))
      // A response usually contains the whole chain of aliases.
      while case .alias(let target)? = records.first(where: { $0.name == name && $0.isAlias })?.value {
        aliases += 1
        guard aliases <= Self.maxAliases else { throw .tooManyAliases }
        name = target
      }
      let found = records.filter { $0.name == name && !$0.isAlias }
      if !found.isEmpty { return found.map(\.value) }
      // The chain may have led to a name that was not asked for yet.
      guard name != asked else { throw .noRecords }
    }
  }

  private func ask(_ question: DNSQuestion) throws(DNSFailure) -> [DNSRecord] {
    var failure = DNSFailure.unreachable
    for _ in 0..<attempts {
      for server in servers {
        do throws(DNSFailure) { return try ask(question, server) } catch {
          if error == .noSuchName { throw error }
          failure = error
        }
      }
    }
    throw failure
  }

  private func ask(_ question: DNSQuestion, _ server: SocketAddress) throws(DNSFailure) -> [DNSRecord] {
    for overTCP in [false, true] {
      let id = random.bytes(2).reduce(UInt16(0)) { $0 << 8 | UInt16($1) }
      let message = try transport.exchange(
        question.encoded(id: id), with: server, overTCP: overTCP, within: attemptLimit
      ) { DNSResponse($0, to: question, id: id) != nil }
      guard let response = DNSResponse(message, to: question, id: id) else { throw .malformedResponse }
      if response.isTruncated { continue }
      switch response.outcome {
      case .success: return response.records
      case .noSuchName: throw .noSuchName
      case .failure(let code): throw .refused(code)
      }
    }
    throw .malformedResponse
  }
}

extension DNSRecord {
  fileprivate var isAlias: Bool { if case .alias = value { true } else { false } }
}
