internal import Primitives

/// What a value is to `YAMLWriter`.
package enum YAMLShape<Value> {
  /// Written as it is, such as a number.
  case literal([UInt8])
  case text([UInt8])
  case sequence([Value])
  case mapping([(key: Value, value: Value)])
}

package enum YAMLLayout {
  /// The bytes that Go's package yaml writes in version 2. Templates render them.
  case go
  /// Never breaks a long line, and also quotes the texts on which PyYAML fails.
  case portable

  /// Lines are broken at the first space after this column.
  var width: Int { self == .go ? 80 : .max }
}

/// Describes values to `YAMLWriter`, and can limit its work.
package protocol YAMLSource {
  associatedtype Value
  associatedtype Failure: Error

  /// The writer calls `leave` when it has written the value with all its parts.
  func enter(_ value: Value) throws(Failure) -> YAMLShape<Value>
  func leave()
  /// Called before the output grows by at most this much.
  func reserve(bytes: Int) throws(Failure)
  /// Called when it grows.
  func allocate(bytes: Int) throws(Failure)
}

/// Writes block-style YAML 1.1. A list has the same indentation as its key.
///
/// libyaml's emitter is not used, because it writes long keys and some line separators in other forms. A template must
/// keep its bytes, or the pods that use it restart.
package struct YAMLWriter<Source: YAMLSource> {
  /// What comes before a value. It decides whether the value begins on a line of its own.
  private enum Position { case start, key, dash }

  private let source: Source
  private let layout: YAMLLayout
  private var out: [UInt8] = []

  /// Ends with a line end.
  package static func bytes(
    of value: Source.Value, from source: Source, layout: YAMLLayout
  ) throws(Source.Failure) -> [UInt8] {
    var writer = YAMLWriter(source: source, layout: layout)
    try writer.write(value, indentation: 0, after: .start)
    return writer.out
  }

  private mutating func write(_ value: Source.Value, indentation: Int, after position: Position) throws(Source.Failure)
  {
    let shape = try source.enter(value)
    defer { source.leave() }
    switch shape {
    case .mapping(let members) where !members.isEmpty:
      for (index, member) in members.enumerated() {
        try beginLine(index, indentation: indentation, after: position)
        let key = try source.enter(member.key)
        source.leave()
        try append(try leaf(key, indentation: indentation, isKey: true) + ":".utf8)
        try write(member.value, indentation: indentation + 2, after: .key)
      }
    case .sequence(let elements) where !elements.isEmpty:
      let level = position == .key ? indentation - 2 : indentation
      for (index, element) in elements.enumerated() {
        try beginLine(index, indentation: level, after: position)
        try append(Array("- ".utf8))
        try write(element, indentation: level + 2, after: .dash)
      }
    default:
      if position == .key { try append([32]) }
      try append(try leaf(shape, indentation: indentation, isKey: false))
      if out.last != 10 { try append([10]) }
    }
  }

  /// The first part of a collection stands on the line of a dash, but below a key.
  private mutating func beginLine(_ index: Int, indentation: Int, after position: Position) throws(Source.Failure) {
    if index == 0, position == .dash { return }
    if index == 0, position == .key { try append([10]) }
    try append([UInt8](repeating: 32, count: indentation))
  }

  private func leaf(_ shape: YAMLShape<Source.Value>, indentation: Int, isKey: Bool) throws(Source.Failure) -> [UInt8] {
    switch shape {
    case .literal(let bytes): return bytes
    case .sequence: return Array("[]".utf8)
    case .mapping: return Array("{}".utf8)
    case .text(let bytes):
      // A line can end at each of these.
      try source.reserve(bytes: indentation * bytes.count { $0 == 10 || $0 == 32 })
      let column = out.reversed().prefix { $0 != 10 }.count { $0 & 0xC0 != 0x80 }
      return ScalarWriter(layout: layout, indentation: max(indentation, 2), column: column, isKey: isKey).encode(bytes)
    }
  }

  private mutating func append(_ bytes: [UInt8]) throws(Source.Failure) {
    try source.allocate(bytes: bytes.count)
    out += bytes
  }
}
