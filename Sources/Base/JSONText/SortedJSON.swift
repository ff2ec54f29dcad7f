internal import Primitives

extension JSONText {
  /// Sorts the members of every object by the bytes of their names. Vault returns maps in this order.
  package init(sorting value: JSONValue) {
    var writer = JSONWriter()
    writer.sorted(value)
    self.init(trusted: writer.bytes)
  }
}

extension JSONWriter {
  /// Writes the value. The members of every object are sorted by the bytes of their names.
  package mutating func sorted(_ value: JSONValue) {
    switch value {
    case .object(let object):
      beginObject()
      for member in object.sorted.members {
        name(member.name)
        sorted(member.value)
      }
      endObject()
    case .array(let values):
      beginArray()
      for value in values { sorted(value) }
      endArray()
    default: self.value(value)
    }
  }
}

extension JSONValue {
  /// Whether a number in the value exceeds the range of a 64-bit float. Many clients cannot parse such numbers.
  package var containsOversizedNumber: Bool {
    switch self {
    case .number(let number): number.isOversized
    case .array(let values): values.contains { $0.containsOversizedNumber }
    case .object(let object): object.members.contains { $0.value.containsOversizedNumber }
    default: false
    }
  }
}

extension JSONNumber {
  fileprivate var isOversized: Bool {
    // Without an exponent, this needs more than 300 digits.
    let canBeOversized = text.utf8.count > 300 || text.utf8.contains { $0 | 0x20 == UInt8(ascii: "e") }
    return canBeOversized && !double.isFinite
  }
}
