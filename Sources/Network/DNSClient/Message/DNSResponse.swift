internal import CAres
internal import Primitives

/// The response of a name server to one question.
package struct DNSResponse: Sendable, Equatable {
  package enum Outcome: Sendable, Equatable {
    case success
    /// The name does not exist.
    case noSuchName
    /// The server failed or refused the query, with this response code.
    case failure(UInt8)
  }

  package let outcome: Outcome
  /// The response was too long for a datagram: ask again over TCP.
  package let isTruncated: Bool
  /// Addresses, aliases and texts. Records of other types are left out.
  package let records: [DNSRecord]

  /// Nil if the message is malformed, or not the response to this question.
  package init?(_ message: [UInt8], to question: DNSQuestion, id: UInt16) {
    guard let parsed = Self.parse(message) else { return nil }
    defer { ares_dns_record_destroy(parsed) }
    let flags = UInt32(ares_dns_record_get_flags(parsed))
    guard ares_dns_record_get_id(parsed) == id, flags & ARES_FLAG_QR.rawValue != 0,
      Self.question(of: parsed) == question
    else { return nil }
    isTruncated = flags & ARES_FLAG_TC.rawValue != 0
    switch ares_dns_record_get_rcode(parsed) {
    case ARES_RCODE_NOERROR: outcome = .success
    case ARES_RCODE_NXDOMAIN: outcome = .noSuchName
    case let code: outcome = .failure(UInt8(truncatingIfNeeded: code.rawValue))
    }
    records = (0..<ares_dns_record_rr_cnt(parsed, ARES_SECTION_ANSWER)).compactMap { index in
      ares_dns_record_rr_get(parsed, ARES_SECTION_ANSWER, index).flatMap(DNSRecord.init(parsed:))
    }
  }

  /// The caller destroys the result.
  private static func parse(_ message: [UInt8]) -> OpaquePointer? {
    let headerBytes = 12
    guard message.count >= headerBytes else { return nil }
    // The header ends with the numbers of answers, authorities and additional records. A zero makes c-ares skip those
    // that are not needed: the last two, and the answers of a truncated message, which can end within a record.
    let isTruncated = message[2] & 0x02 != 0
    var message = message
    for index in (isTruncated ? 6 : 8)..<headerBytes { message[index] = 0 }
    var parsed: OpaquePointer?
    return ares_dns_parse(message, message.count, 0, &parsed) == ARES_SUCCESS ? parsed : nil
  }

  private static func question(of parsed: OpaquePointer) -> DNSQuestion? {
    var name: UnsafePointer<CChar>?
    var type = ARES_REC_TYPE_ANY
    var recordClass = ARES_CLASS_ANY
    guard ares_dns_record_query_cnt(parsed) == 1,
      ares_dns_record_query_get(parsed, 0, &name, &type, &recordClass) == ARES_SUCCESS, recordClass == ARES_CLASS_IN,
      let known = DNSRecordType(rawValue: UInt16(truncatingIfNeeded: type.rawValue))
    else { return nil }
    return DomainName(escaped: name).map { DNSQuestion($0, known) }
  }
}
