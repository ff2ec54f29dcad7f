internal import Glibc
internal import Primitives

/// Header fields in their original order, with names in lower case (RFC 9110, section 5).
///
/// All names and values are in one array of bytes. A value becomes a string only when it is read.
package struct HTTPHeaders: Sendable {
  struct Field: Sendable {
    var nameStart: UInt32
    var nameEnd: UInt32
    var valueStart: UInt32
    var valueEnd: UInt32
  }

  private var storage: [UInt8]
  private var fields: [Field]

  package init() {
    storage = []
    fields = []
  }

  package init(_ pairs: [(name: String, value: String)]) {
    self.init()
    for (name, value) in pairs { append(name: Array(name.utf8), value: Array(value.utf8)) }
  }

  /// - Parameter storage: the bytes of all fields, with names in lower case.
  init(storage: [UInt8], fields: [Field]) {
    self.storage = storage
    self.fields = fields
  }

  package var count: Int { fields.count }

  /// The first value of a field. Nil if it is absent.
  package subscript(_ lowercaseName: String) -> String? {
    for field in fields where matches(field, lowercaseName) { return text(field.valueStart, field.valueEnd) }
    return nil
  }

  /// The values of all fields with this name, one for each line.
  package func values(_ lowercaseName: String) -> [String] {
    var found: [String] = []
    for field in fields where matches(field, lowercaseName) { found.append(text(field.valueStart, field.valueEnd)) }
    return found
  }

  package var all: [(name: String, value: String)] {
    fields.map { (text($0.nameStart, $0.nameEnd), text($0.valueStart, $0.valueEnd)) }
  }

  mutating func append(name: some Collection<UInt8>, value: some Collection<UInt8>) {
    if fields.isEmpty {
      storage.reserveCapacity(256)
      fields.reserveCapacity(8)
    }
    let start = UInt32(clamping: storage.count)
    storage.append(contentsOf: name.lazy.map(\.asciiLowercased))
    let middle = UInt32(clamping: storage.count)
    storage.append(contentsOf: value)
    let end = UInt32(clamping: storage.count)
    fields.append(Field(nameStart: start, nameEnd: middle, valueStart: middle, valueEnd: end))
  }

  private func text(_ start: UInt32, _ end: UInt32) -> String {
    guard start <= end, Int(end) <= storage.count else { return "" }
    return storage.withUnsafeBufferPointer { bytes in
      String(decoding: UnsafeBufferPointer(rebasing: bytes[Int(start)..<Int(end)]), as: UTF8.self)
    }
  }

  /// Most names differ in their length, which takes no call to find out.
  @inline(__always)
  private func matches(_ field: Field, _ name: String) -> Bool {
    name.utf8.count == Int(field.nameEnd &- field.nameStart) && hasSameLetters(field, name)
  }

  private func hasSameLetters(_ field: Field, _ name: String) -> Bool {
    guard Int(field.nameEnd) <= storage.count else { return false }
    let start = Int(field.nameStart)
    return storage.withUnsafeBufferPointer { bytes in
      var at = start
      for byte in name.utf8 {
        if bytes[at] != byte { return false }
        at += 1
      }
      return true
    }
  }
}

extension UInt8 {
  /// The lower-case letter for an ASCII capital, otherwise the byte itself.
  var asciiLowercased: UInt8 { self &- 65 < 26 ? self | 0x20 : self }
}
