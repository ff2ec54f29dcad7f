internal import Primitives

/// Normalizes the paths of request lines.
enum RequestPath {
  /// The path without empty, `.` and `..` segments. Nil if it has none, which is the usual case.
  static func cleaned(_ path: String) -> String? {
    var previous: UInt8 = 0
    var needsCleaning = path.utf8.first != UInt8(ascii: "/")
    var dots = 0
    var isOnlyDots = false
    for byte in path.utf8 {
      if byte == UInt8(ascii: "/") {
        if previous == UInt8(ascii: "/") || (isOnlyDots && (dots == 1 || dots == 2)) { needsCleaning = true }
        dots = 0
        isOnlyDots = true
      } else if byte == UInt8(ascii: ".") {
        dots += 1
      } else {
        isOnlyDots = false
      }
      previous = byte
    }
    if isOnlyDots && (dots == 1 || dots == 2) { needsCleaning = true }
    guard needsCleaning else { return nil }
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
}
