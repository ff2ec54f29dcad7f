internal import Primitives

/// The response of a name server to one question.
package struct DNSResponse: Sendable, Equatable {
  package enum Outcome: Sendable, Equatable {
    case success
    /// The name does not exist.
    case noSuchName
    /// The server could not or would not answer, with its response code.
    case failure(UInt8)
  }

  package let outcome: Outcome
  /// The response was too long for a datagram: ask again over TCP.
  package let isTruncated: Bool
  /// Addresses, aliases and texts. Records of other types are left out.
  package let records: [DNSRecord]

  /// Nil if the message is malformed, or not the response to this question.
  package init?(_ message: [UInt8], to question: DNSQuestion, id: UInt16) {
    var reader = DNSMessageReader(message)
    guard reader.number() == id, let flags = reader.number(), flags & 0x8000 != 0, reader.number() == 1,
      let answers = reader.number(), reader.skip(4), reader.name() == question.name,
      reader.number() == question.type.rawValue, reader.number() == DNSMessageReader.internet
    else { return nil }
    isTruncated = flags & 0x0200 != 0
    switch flags & 0x000F {
    case 0: outcome = .success
    case 3: outcome = .noSuchName
    case let code: outcome = .failure(UInt8(truncatingIfNeeded: code))
    }
    var records: [DNSRecord] = []
    if !isTruncated {
      for _ in 0..<answers {
        guard let record = reader.record() else { return nil }
        if case .known(let record) = record { records.append(record) }
      }
    }
    self.records = records
  }
}
