internal import CAres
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

  /// Copies a record of c-ares. Nil for other types and classes.
  init?(parsed record: OpaquePointer) {
    guard ares_dns_rr_get_class(record) == ARES_CLASS_IN, let value = Self.value(of: record),
      let name = DomainName(escaped: ares_dns_rr_get_name(record))
    else { return nil }
    self.init(name, value)
  }

  private static func value(of record: OpaquePointer) -> Value? {
    func bytes(_ start: UnsafeRawPointer?, _ count: Int) -> [UInt8]? {
      start.map { Array(UnsafeRawBufferPointer(start: $0, count: count)) }
    }
    switch ares_dns_rr_get_type(record) {
    case ARES_REC_TYPE_A: return bytes(ares_dns_rr_get_addr(record, ARES_RR_A_ADDR), 4).map(Value.address)
    case ARES_REC_TYPE_AAAA: return bytes(ares_dns_rr_get_addr6(record, ARES_RR_AAAA_ADDR), 16).map(Value.address)
    case ARES_REC_TYPE_CNAME:
      return DomainName(escaped: ares_dns_rr_get_str(record, ARES_RR_CNAME_CNAME)).map(Value.alias)
    case ARES_REC_TYPE_TXT:
      var count = 0
      let joined = ares_dns_rr_get_bin(record, ARES_RR_TXT_DATA, &count)
      return .text(bytes(joined, count) ?? [])
    default: return nil
    }
  }
}
