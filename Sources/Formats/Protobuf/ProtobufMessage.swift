package import Primitives

/// The fields of a protobuf message, in their order. Groups, which nobody uses any more, are an error.
package struct ProtobufMessage: Sendable {
  package enum Value: Sendable {
    /// Also numbers of fixed size.
    case number(UInt64)
    case bytes(ArraySlice<UInt8>)
  }

  package let fields: [(number: Int, value: Value)]

  package init(_ bytes: some Collection<UInt8>) throws(ProtobufError) {
    var allowance = Self.maxFields(inBytes: bytes.count)
    try self.init(Array(bytes)[...], allowance: &allowance)
  }

  /// - Parameter allowance: how many more fields may be read.
  private init(_ bytes: ArraySlice<UInt8>, allowance: inout Int) throws(ProtobufError) {
    var reader = ProtobufReader(bytes)
    var fields: [(number: Int, value: Value)] = []
    while let (number, value) = try reader.next() {
      guard allowance > 0 else { throw .tooManyFields }
      allowance -= 1
      fields.append((number, value))
    }
    self.fields = fields
  }

  /// An empty field has two bytes, but takes about fifty in memory. Lists of IDs or names have larger fields, so they
  /// can have any length.
  static func maxFields(inBytes count: Int) -> Int { max(1 << 20, count / 16) }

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

  package func message(_ number: Int) throws(ProtobufError) -> ProtobufMessage? {
    guard let bytes = bytes(number) else { return nil }
    var allowance = Self.maxFields(inBytes: bytes.count)
    return try ProtobufMessage(bytes, allowance: &allowance)
  }

  // MARK: Repeated fields

  package func allBytes(_ number: Int) -> [ArraySlice<UInt8>] {
    fields.compactMap { field in
      if field.number == number, case .bytes(let bytes) = field.value { bytes } else { nil }
    }
  }

  package func texts(_ number: Int) -> [String] { allBytes(number).map { String(decoding: $0, as: UTF8.self) } }

  /// The limit for fields applies to all of these messages together.
  package func messages(_ number: Int) throws(ProtobufError) -> [ProtobufMessage] {
    let parts = allBytes(number)
    var allowance = Self.maxFields(inBytes: parts.reduce(0) { $0 + $1.count })
    var messages: [ProtobufMessage] = []
    for bytes in parts { messages.append(try ProtobufMessage(bytes, allowance: &allowance)) }
    return messages
  }

  /// A map with texts as values.
  package func map(_ number: Int) throws(ProtobufError) -> StringMap<String> {
    var map: StringMap<String> = [:]
    for entry in try messages(number) { map[entry.text(1)] = entry.text(2) }
    return map
  }

  /// A `google.protobuf.Timestamp`; nil if it is missing or has its zero value, which means never.
  package func time(_ number: Int) throws(ProtobufError) -> Timestamp? {
    guard let message = try message(number) else { return nil }
    let seconds = message.int(1)
    // Vault's zero time is in the year 1.
    if seconds == 0 && message.int(2) == 0 || seconds < -60_000_000_000 { return nil }
    return Timestamp(seconds: seconds) + TimeSpan(nanoseconds: message.int(2))
  }

  /// A `google.protobuf.Duration`. Saturates if it is out of range.
  package func span(_ number: Int) throws(ProtobufError) -> TimeSpan {
    guard let message = try message(number) else { return .zero }
    let whole = TimeSpan.seconds(message.int(1))
    let (nanoseconds, overflow) = whole.nanoseconds.addingReportingOverflow(message.int(2))
    return TimeSpan(nanoseconds: overflow ? (whole < .zero ? .min : .max) : nanoseconds)
  }
}
