package import Primitives

/// The fields of a protobuf message, in their order. Groups, which nobody uses any more, are an error.
package struct ProtobufMessage: Sendable {
  package enum Value: Sendable {
    /// Also numbers of fixed size.
    case number(UInt64)
    case bytes(ArraySlice<UInt8>)
  }

  package let fields: [(number: Int, value: Value)]

  package init(_ bytes: some Collection<UInt8>) throws(VaultDataError) {
    var reader = ProtobufReader(Array(bytes)[...])
    var fields: [(Int, Value)] = []
    while let field = try reader.next() { fields.append(field) }
    self.fields = fields
  }

  // MARK: The last value of a field, as the format defines it

  package func bytes(_ number: Int) -> ArraySlice<UInt8>? {
    for field in fields.reversed() where field.number == number {
      if case .bytes(let bytes) = field.value { return bytes }
    }
    return nil
  }

  package func text(_ number: Int) -> String { bytes(number).map { String(decoding: $0, as: UTF8.self) } ?? "" }

  package func int(_ number: Int) -> Int64 {
    for field in fields.reversed() where field.number == number {
      if case .number(let value) = field.value { return Int64(bitPattern: value) }
    }
    return 0
  }

  package func bool(_ number: Int) -> Bool { int(number) != 0 }

  package func message(_ number: Int) throws(VaultDataError) -> ProtobufMessage? {
    guard let bytes = bytes(number) else { return nil }
    return try ProtobufMessage(bytes)
  }

  // MARK: Repeated fields

  package func allBytes(_ number: Int) -> [ArraySlice<UInt8>] {
    fields.compactMap { field in
      if field.number == number, case .bytes(let bytes) = field.value { bytes } else { nil }
    }
  }

  package func texts(_ number: Int) -> [String] { allBytes(number).map { String(decoding: $0, as: UTF8.self) } }

  package func messages(_ number: Int) throws(VaultDataError) -> [ProtobufMessage] {
    var messages: [ProtobufMessage] = []
    for bytes in allBytes(number) { messages.append(try ProtobufMessage(bytes)) }
    return messages
  }

  /// A map with texts as values.
  package func map(_ number: Int) throws(VaultDataError) -> StringMap<String> {
    var map: StringMap<String> = [:]
    for entry in try messages(number) { map[entry.text(1)] = entry.text(2) }
    return map
  }

  /// A `google.protobuf.Timestamp`; nil if it is missing or has its zero value, which means never.
  package func time(_ number: Int) throws(VaultDataError) -> Timestamp? {
    guard let message = try message(number) else { return nil }
    let seconds = message.int(1)
    // Vault's zero time is in the year 1.
    if seconds == 0 && message.int(2) == 0 || seconds < -60_000_000_000 { return nil }
    return Timestamp(seconds: seconds) + TimeSpan(nanoseconds: message.int(2))
  }

  /// A `google.protobuf.Duration`.
  package func span(_ number: Int) throws(VaultDataError) -> TimeSpan {
    guard let message = try message(number) else { return .zero }
    let (nanoseconds, overflow) = message.int(1).multipliedReportingOverflow(by: 1_000_000_000)
    return TimeSpan(nanoseconds: overflow ? .max : nanoseconds &+ message.int(2))
  }
}

/// Reads fields one after the other.
package struct ProtobufReader {
  private var rest: ArraySlice<UInt8>

  package init(_ bytes: ArraySlice<UInt8>) { rest = bytes }

  private static let damaged = VaultDataError.damaged("the data is damaged: a record cannot be read")

  package mutating func next() throws(VaultDataError) -> (Int, ProtobufMessage.Value)? {
    if rest.isEmpty { return nil }
    guard let tag = Self.varint(&rest), tag >> 3 > 0, let number = Int(exactly: tag >> 3) else { throw Self.damaged }
    switch tag & 7 {
    case 0:
      guard let value = Self.varint(&rest) else { throw Self.damaged }
      return (number, .number(value))
    case 1: return (number, .number(try fixed(8)))
    case 2:
      guard let count = Self.varint(&rest), count <= rest.count else { throw Self.damaged }
      defer { rest = rest.dropFirst(Int(count)) }
      return (number, .bytes(rest.prefix(Int(count))))
    case 5: return (number, .number(try fixed(4)))
    default: throw Self.damaged
    }
  }

  private mutating func fixed(_ count: Int) throws(VaultDataError) -> UInt64 {
    guard rest.count >= count else { throw Self.damaged }
    defer { rest = rest.dropFirst(count) }
    return rest.prefix(count).reversed().reduce(0) { $0 << 8 | UInt64($1) }
  }

  /// Nil if the number is cut off or too long; then nothing is removed.
  package static func varint(_ bytes: inout ArraySlice<UInt8>) -> UInt64? {
    var value: UInt64 = 0
    for (index, byte) in bytes.prefix(10).enumerated() {
      value |= UInt64(byte & 0x7F) << UInt64(7 * index)
      if byte < 0x80 {
        bytes = bytes.dropFirst(index + 1)
        return value
      }
    }
    return nil
  }
}
