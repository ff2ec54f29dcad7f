internal import CAres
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
/// c-ares does not ask again for the target of an alias, which delegated challenges need.
package struct DNSResolver: Sendable {
  private static let maxAliases = 8

  let servers: [SocketAddress]
  let attemptLimit: TimeSpan
  let attempts: Int

  /// - Parameters:
  ///   - servers: asked in turn until one responds.
  ///   - attempts: how often each server is asked.
  package init(servers: [SocketAddress], attemptLimit: TimeSpan = .seconds(3), attempts: Int = 2) {
    self.servers = servers
    self.attemptLimit = attemptLimit
    self.attempts = attempts
  }

  /// The IPv4 addresses of the name, then its IPv6 addresses.
  package func addresses(of name: String) throws(DNSFailure) -> [[UInt8]] {
    var found: [[UInt8]] = []
    var failure = DNSFailure.noRecords
    for type in [ARES_REC_TYPE_A, ARES_REC_TYPE_AAAA] {
      do { found += try data(of: name, type) } catch {
        if error != .noRecords { failure = error }
        if error == .noSuchName { break }
      }
    }
    if found.isEmpty { throw failure }
    return found
  }

  /// The TXT records of the name, each as one string.
  package func texts(of name: String) throws(DNSFailure) -> [[UInt8]] { try data(of: name, ARES_REC_TYPE_TXT) }

  private func data(of text: String, _ type: ares_dns_rec_type_t) throws(DNSFailure) -> [[UInt8]] {
    guard var name = DomainName(text)?.description else { throw .invalidName }
    var aliases = 0
    while true {
      let asked = name
      let records = try DNSQuery(type).ask(asked, of: self)
      // A response usually contains the whole chain of aliases.
      while let target = records.first(where: { $0.name == name && $0.alias != nil })?.alias {
        aliases += 1
        guard aliases <= Self.maxAliases else { throw .tooManyAliases }
        name = target
      }
      let found = records.filter { $0.name == name }.compactMap(\.data)
      if !found.isEmpty { return found }
      // The chain may have led to a name that was not asked for yet.
      guard name != asked else { throw .noRecords }
    }
  }
}
