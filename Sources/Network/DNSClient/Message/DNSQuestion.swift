internal import CAres
internal import Primitives

/// A query for the records of a name (RFC 1035, section 4.1.2).
package struct DNSQuestion: Sendable, Equatable {
  package let name: DomainName
  package let type: DNSRecordType

  package init(_ name: DomainName, _ type: DNSRecordType) {
    self.name = name
    self.type = type
  }

  /// The message to send to a recursive name server.
  /// - Parameter id: random, so that nobody can guess it and send a wrong response.
  package func encoded(id: UInt16) -> [UInt8] {
    let recursionDesired: UInt16 = 0x0100
    return ([id, recursionDesired, 1, 0, 0, 0] as [UInt16]).flatMap(Self.bytes) + encoded
  }

  /// As it is in the question section of query and response.
  private var encoded: [UInt8] { name.encoded + Self.bytes(type.rawValue) + Self.bytes(UInt16(ARES_CLASS_IN.rawValue)) }

  private static func bytes(_ number: UInt16) -> [UInt8] {
    [UInt8(truncatingIfNeeded: number >> 8), UInt8(truncatingIfNeeded: number)]
  }
}
