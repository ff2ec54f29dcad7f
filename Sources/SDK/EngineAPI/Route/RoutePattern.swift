package import Primitives

/// A path with named captures. See `Route` for the notation. An invalid pattern is a programming error and stops the
/// program at the start.
package struct RoutePattern: Sendable, Equatable, ExpressibleByStringLiteral, CustomStringConvertible {
  package enum Segment: Sendable, Equatable {
    case literal(String)
    case name(String)
    case any(String)
    case rest(String, mayBeEmpty: Bool)
  }

  package let description: String
  package let segments: [Segment]
  /// Matches with and without a trailing slash.
  package let slashIsOptional: Bool

  package init(stringLiteral text: String) {
    description = text
    slashIsOptional = text.hasSuffix("/")
    var segments: [Segment] = []
    for part in text.split(separator: "/") {
      if part.hasPrefix("{") && part.hasSuffix("}") {
        let inner = part.dropFirst().dropLast()
        if inner.hasSuffix("...?") {
          segments.append(.rest(String(inner.dropLast(4)), mayBeEmpty: true))
        } else if inner.hasSuffix("...") {
          segments.append(.rest(String(inner.dropLast(3)), mayBeEmpty: false))
        } else if inner.hasSuffix(":any") {
          segments.append(.any(String(inner.dropLast(4))))
        } else {
          segments.append(.name(String(inner)))
        }
      } else {
        precondition(!part.contains("{"), "a hole is a whole segment: \(text)")
        segments.append(.literal(String(part)))
      }
    }
    self.segments = segments
  }

  /// The captured values if `path` matches; nil if it does not.
  package func match(_ path: String) -> StringMap<String>? {
    var path = path
    return path.withUTF8 { match($0) }
  }

  private func match(_ path: UnsafeBufferPointer<UInt8>) -> StringMap<String>? {
    var captures: StringMap<String> = [:]
    var start = 0
    for index in segments.indices {
      if index > 0, start == path.count, path.last != Self.slash {
        // The remaining segment may be a `rest` that is allowed to be empty.
        guard case .rest = segments[index] else { return nil }
      }
      var end = start
      while end < path.count, path[end] != Self.slash { end += 1 }
      let part = UnsafeBufferPointer(rebasing: path[start..<end])
      switch segments[index] {
      case .literal(var text): guard text.withUTF8({ part.elementsEqual($0) }) else { return nil }
      case .name(let name):
        guard Self.isGenericName(part) else { return nil }
        captures[name] = String(decoding: part, as: UTF8.self)
      case .any(let name):
        guard !part.isEmpty else { return nil }
        captures[name] = String(decoding: part, as: UTF8.self)
      case .rest(let name, let mayBeEmpty):
        guard mayBeEmpty || start < path.count else { return nil }
        captures[name] = String(decoding: path[start...], as: UTF8.self)
        return captures
      }
      let isLast = index == segments.count - 1
      if isLast { return end == path.count || (end + 1 == path.count && slashIsOptional) ? captures : nil }
      start = min(end + 1, path.count)
    }
    return path.isEmpty ? captures : nil
  }

  private static let slash = UInt8(ascii: "/")

  /// The first segment if it is a literal.
  var firstLiteral: String? { if case .literal(let text)? = segments.first { text } else { nil } }

  var lastCapture: String? {
    segments.reversed().lazy.compactMap { segment -> String? in
      switch segment {
      case .literal: nil
      case .name(let name), .any(let name), .rest(let name, _): name
      }
    }.first
  }

  /// The path that has these values in the places of the captures.
  package func path(with captures: StringMap<String>) -> String {
    segments.map { segment in
      switch segment {
      case .literal(let text): text
      case .name(let name), .any(let name), .rest(let name, _): captures[name] ?? ""
      }
    }.joined(separator: "/")
  }

  /// Letters, digits and `_`, with `-` and `.` between them.
  private static func isGenericName(_ part: UnsafeBufferPointer<UInt8>) -> Bool {
    func isWord(_ c: UInt8) -> Bool {
      switch c {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"),
        UInt8(ascii: "_"):
        true
      default: false
      }
    }
    guard let first = part.first, let last = part.last, isWord(first), isWord(last) else { return false }
    return part.allSatisfy { isWord($0) || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: ".") }
  }
}
