internal import Primitives

/// Normalizes the paths of request lines.
enum RequestPath {
  /// The path without empty, `.` and `..` segments. Nil if it has none, which is the usual case.
  static func cleaned(_ path: String) -> String? {
    var path = path
    guard path.withUTF8(needsCleaning) else { return nil }
    var segments: [Substring] = []
    for segment in path.split(separator: "/") {
      switch segment {
      case ".": break
      case "..": _ = segments.popLast()
      default: segments.append(segment)
      }
    }
    let joined = "/" + segments.joined(separator: "/")
    return path.hasSuffix("/") && joined != "/" ? joined + "/" : joined
  }

  private static func needsCleaning(_ path: UnsafeBufferPointer<UInt8>) -> Bool {
    guard path.first == UInt8(ascii: "/") else { return true }
    // The length of the current segment; nil if it has other bytes than dots.
    var dots: Int? = 0
    for byte in path.dropFirst() {
      if byte == UInt8(ascii: "/") {
        if let dots, dots <= 2 { return true }
        dots = 0
      } else {
        dots = byte == UInt8(ascii: ".") ? dots.map { $0 + 1 } : nil
      }
    }
    return dots == 1 || dots == 2
  }
}
