internal import Primitives

/// Reads the parts of a DNS message. All functions return nil if the message ends too early or is malformed.
struct DNSMessageReader {
  /// The only class of records in use.
  static let internet: UInt16 = 1

  enum ReadRecord {
    case known(DNSRecord)
    case other
  }

  private let message: [UInt8]
  private var position = 0

  init(_ message: [UInt8]) { self.message = message }

  private mutating func byte() -> UInt8? {
    guard position < message.count else { return nil }
    defer { position += 1 }
    return message[position]
  }

  mutating func number() -> UInt16? {
    guard let high = byte(), let low = byte() else { return nil }
    return UInt16(high) << 8 | UInt16(low)
  }

  mutating func skip(_ count: Int) -> Bool { bytes(count) != nil }

  private mutating func bytes(_ count: Int) -> ArraySlice<UInt8>? {
    guard count <= message.count - position else { return nil }
    defer { position += count }
    return message[position..<position + count]
  }

  /// A name, of which the rest can be a reference to an earlier name (RFC 1035, section 4.1.4).
  mutating func name() -> DomainName? {
    var labels: [[UInt8]] = []
    var end: Int?
    while let length = byte() {
      switch length >> 6 {
      case 0:
        if length == 0 {
          if let end { position = end }
          return DomainName(labels: labels)
        }
        // A name has room for 127 labels. This also ends circles of references, which contain at least one label.
        guard labels.count < 127, let label = bytes(Int(length)) else { return nil }
        labels.append(Array(label))
      case 3:
        guard let low = byte() else { return nil }
        let target = Int(length & 0x3F) << 8 | Int(low)
        // References only lead backwards.
        guard target < position - 2 else { return nil }
        if end == nil { end = position }
        position = target
      default: return nil
      }
    }
    return nil
  }

  mutating func record() -> ReadRecord? {
    guard let name = name(), let type = number(), let recordClass = number(), skip(4), let length = number(),
      Int(length) <= message.count - position
    else { return nil }
    let end = position + Int(length)
    defer { position = end }
    guard recordClass == Self.internet, let type = DNSRecordType(rawValue: type) else { return .other }
    switch type {
    case .a, .aaaa:
      guard length == (type == .a ? 4 : 16) else { return nil }
      return .known(DNSRecord(name, .address(Array(message[position..<end]))))
    case .cname:
      guard let target = self.name(), position == end else { return nil }
      return .known(DNSRecord(name, .alias(target)))
    case .txt:
      var text: [UInt8] = []
      while position < end {
        guard let count = byte(), Int(count) <= end - position, let part = bytes(Int(count)) else { return nil }
        text += part
      }
      return .known(DNSRecord(name, .text(text)))
    }
  }
}
