internal import Primitives

/// Cuts paths at byte offsets. Each request does this several times, and indexes and slices cost more than the copy.
extension String {
  /// The offset of the first slash at or after `start`.
  package func offsetOfSlash(from start: Int = 0) -> Int? {
    var path = self
    return path.withUTF8 { $0.dropFirst(start).firstIndex(of: UInt8(ascii: "/")) }
  }

  /// The text between two offsets, which must not be inside a scalar. Offsets after the end mean the end.
  package func part(from start: Int = 0, to end: Int = .max) -> String {
    var path = self
    return path.withUTF8 { bytes in
      let last = Swift.min(end, bytes.count)
      return String(decoding: UnsafeBufferPointer(rebasing: bytes[Swift.min(start, last)..<last]), as: UTF8.self)
    }
  }
}
