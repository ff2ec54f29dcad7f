internal import Primitives

/// A set of paths, such as those of a rule or of a route.
package struct PathShape: Sendable {
  /// UTF-8 has neither byte, so no text is taken for a wildcard.
  private static let segmentMark: UInt8 = 0xFE
  private static let restMark: UInt8 = 0xFF

  /// Any text without a slash.
  package static let anySegment: PathShape = PathShape(bytes: [segmentMark])
  package static let anyText: PathShape = PathShape(bytes: [restMark])

  private let bytes: [UInt8]

  private init(bytes: [UInt8]) { self.bytes = bytes }

  /// Only this path.
  package init(_ text: String) { bytes = Array(text.utf8) }

  /// - Parameter value: what a selector can stand for.
  init(_ template: PathTemplate, value: (_ selector: String) -> PathShape) {
    let written = template.pieces.flatMap { piece -> [UInt8] in
      switch piece {
      case .text(let text): text
      case .selector(let selector): value(selector).bytes
      }
    }
    switch PolicyPath(written) {
    case .exact(let path): bytes = path
    case .prefix(let prefix): bytes = prefix + [Self.restMark]
    case .segments(let segments, let isOpen):
      let marked = segments.map { $0 == .any ? .literal([Self.segmentMark]) : $0 }
      bytes = PolicyPath.joined(marked) + (isOpen ? [Self.restMark] : [])
    }
  }

  package static func + (a: PathShape, b: PathShape) -> PathShape { PathShape(bytes: a.bytes + b.bytes) }

  /// With ASCII letters in lower case.
  var lowercased: PathShape { PathShape(bytes: bytes.map { (0x41...0x5A).contains($0) ? $0 + 0x20 : $0 }) }

  /// Whether a path is in both sets. The work is at most the product of the two lengths.
  package func overlaps(_ other: PathShape) -> Bool {
    for (mine, theirs) in zip(bytes, other.bytes) {
      if Self.isWildcard(mine) || Self.isWildcard(theirs) { break }
      if mine != theirs { return false }
    }
    // The positions in `other` that the text read so far can lead to.
    var reached: [Bool] = [true] + other.bytes.map { _ in false }
    for index in 0...bytes.count {
      let mine: UInt8? = index < bytes.count ? bytes[index] : nil
      var next = Array(repeating: false, count: reached.count)
      for position in reached.indices where reached[position] {
        let theirs: UInt8? = position < other.bytes.count ? other.bytes[position] : nil
        if mine == nil, theirs == nil { return true }
        if Self.canPass(theirs, at: mine) { reached[position + 1] = true }
        if Self.canPass(mine, at: theirs) { next[position] = true }
        if mine == theirs { next[position + 1] = true }
      }
      guard next.contains(true) else { break }
      reached = next
    }
    return false
  }

  private static func isWildcard(_ byte: UInt8) -> Bool { byte >= segmentMark }

  /// Whether one side can move on alone: its wildcard ends, or the wildcard of the other side takes its byte.
  private static func canPass(_ byte: UInt8?, at other: UInt8?) -> Bool {
    guard let byte else { return false }
    return isWildcard(byte) || other == restMark || (other == segmentMark && byte != UInt8(ascii: "/"))
  }
}
