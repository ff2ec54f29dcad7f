internal import Primitives

/// The types of records that this client asks for. Raw values are those of the protocol.
package enum DNSRecordType: UInt16, Sendable {
  case a = 1
  case cname = 5
  case txt = 16
  case aaaa = 28
}

/// An entry of a response.
package struct DNSRecord: Sendable, Equatable {
  package enum Value: Sendable, Equatable {
    /// 4 bytes or 16.
    case address([UInt8])
    case alias(DomainName)
    /// The strings of the record, joined.
    case text([UInt8])
  }

  package let name: DomainName
  package let value: Value

  package init(_ name: DomainName, _ value: Value) {
    self.name = name
    self.value = value
  }
}
