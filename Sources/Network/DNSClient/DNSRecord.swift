internal import CAres
internal import Primitives

/// An entry of a response. Names are in lower case, and escaped as c-ares writes and reads them.
struct DNSRecord: Sendable {
  enum Value: Sendable {
    /// An address of 4 or 16 bytes, or the joined strings of a TXT record.
    case data([UInt8])
    case alias(String)
  }

  let name: String
  let value: Value

  /// Copies a record of c-ares. Nil unless it has this type or is an alias.
  init?(_ record: OpaquePointer, of type: ares_dns_rec_type_t) {
    func data(_ start: UnsafeRawPointer?, _ count: Int) -> Value {
      .data(Array(UnsafeRawBufferPointer(start: start, count: start == nil ? 0 : count)))
    }
    func lowercased(_ name: UnsafePointer<CChar>?) -> String { name.map { String(cString: $0).lowercased() } ?? "" }
    let found = ares_dns_rr_get_type(record)
    guard ares_dns_rr_get_class(record) == ARES_CLASS_IN, found == type || found == ARES_REC_TYPE_CNAME else {
      return nil
    }
    name = lowercased(ares_dns_rr_get_name(record))
    switch found {
    case ARES_REC_TYPE_A: value = data(ares_dns_rr_get_addr(record, ARES_RR_A_ADDR), 4)
    case ARES_REC_TYPE_AAAA: value = data(ares_dns_rr_get_addr6(record, ARES_RR_AAAA_ADDR), 16)
    case ARES_REC_TYPE_CNAME: value = .alias(lowercased(ares_dns_rr_get_str(record, ARES_RR_CNAME_CNAME)))
    default:
      var count = 0
      let joined = ares_dns_rr_get_bin(record, ARES_RR_TXT_DATA, &count)
      value = data(joined, count)
    }
  }

  var alias: String? { if case .alias(let target) = value { target } else { nil } }
  var data: [UInt8]? { if case .data(let bytes) = value { bytes } else { nil } }
}
