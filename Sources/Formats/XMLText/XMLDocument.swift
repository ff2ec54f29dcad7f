internal import Primitives

/// Reads the simple XML of cloud storage and AWS: elements that contain either text or other elements. Attributes are
/// skipped.
package struct XMLDocument {
  private let bytes: [UInt8]

  /// A text that does not begin like XML has no elements. Otherwise, names in a response in JSON could look like some.
  package init(_ bytes: [UInt8]) {
    let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]
    let text = bytes.dropFirst(bytes.starts(with: byteOrderMark) ? byteOrderMark.count : 0)
    self.bytes = text.first { !Self.isBlank($0) } == UInt8(ascii: "<") ? bytes : []
  }

  private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || (9...13).contains(byte) }

  /// The texts of all elements with this name that contain no others, in their order. `parent` limits them to those in
  /// elements of that name, at any depth.
  package func texts(_ name: String, in parent: String? = nil) -> [String] {
    var found: [String] = []
    visit { path, content, isText in
      if isText, path.last == name, parent.map({ path.dropLast().contains($0) }) ?? true {
        found.append(Self.decoded(content))
      }
    }
    return found
  }

  package func text(_ name: String) -> String? { texts(name).first }

  /// The content of each element with this path, which begins with the outermost element. An element such as `<a/>` has
  /// none, and is not among them.
  package func elements(_ path: String...) -> [XMLDocument] {
    var found: [XMLDocument] = []
    visit { visited, content, _ in if visited == path { found.append(XMLDocument(Array(content))) } }
    return found
  }

  /// The text of the first element with this path.
  package func text(at path: String...) -> String? {
    var found: String?
    visit { visited, content, isText in
      if found == nil, isText, visited == path { found = Self.decoded(content) }
    }
    return found
  }

  /// Elements deeper than this are ignored, because no such response has them.
  private static let maxDepth = 16

  /// Calls `body` at the end of each element.
  /// - Parameter isText: whether the content has no other elements in it.
  private func visit(_ body: (_ path: [String], _ content: ArraySlice<UInt8>, _ isText: Bool) -> Void) {
    var path: [String] = []
    var starts: [Int] = []
    var tooDeep = 0
    var at = bytes.startIndex
    // Whether the innermost element has had no others in it so far.
    var isText = false
    while let open = bytes[at...].firstIndex(of: UInt8(ascii: "<")),
      let close = bytes[open...].firstIndex(of: UInt8(ascii: ">"))
    {
      let tag = bytes[(open + 1)..<close]
      at = close + 1
      switch tag.first {
      case UInt8(ascii: "?"), UInt8(ascii: "!"): continue
      case UInt8(ascii: "/"):
        if tooDeep > 0 {
          tooDeep -= 1
        } else if let start = starts.popLast() {
          body(path, bytes[start..<open], isText)
          path.removeLast()
        }
        isText = false
      default:
        if tag.last == UInt8(ascii: "/") { continue }
        if path.count >= Self.maxDepth {
          tooDeep += 1
          isText = false
          continue
        }
        path.append(String(decoding: tag.prefix { !Self.isBlank($0) }, as: UTF8.self))
        starts.append(at)
        isText = true
      }
    }
  }

  /// With the characters that entities stand for.
  private static func decoded(_ text: ArraySlice<UInt8>) -> String {
    var out: [UInt8] = []
    var rest = text
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "&"), let end = rest.prefix(10).firstIndex(of: UInt8(ascii: ";")),
        let character = character(String(decoding: rest[..<end], as: UTF8.self))
      else {
        out.append(byte)
        continue
      }
      out += Array(String(character).utf8)
      rest = rest[(end + 1)...]
    }
    return String(decoding: out, as: UTF8.self)
  }

  private static func character(_ entity: String) -> Unicode.Scalar? {
    switch entity {
    case "amp": return "&"
    case "lt": return "<"
    case "gt": return ">"
    case "quot": return "\""
    case "apos": return "'"
    default:
      let isHex = entity.hasPrefix("#x")
      guard entity.hasPrefix("#") else { return nil }
      return UInt32(entity.dropFirst(isHex ? 2 : 1), radix: isHex ? 16 : 10).flatMap { Unicode.Scalar($0) }
    }
  }
}
