internal import Primitives

/// Paths in containers.
enum ContainerPath {
  /// Joins and normalises two paths: no empty parts, `.` and `..`.
  static func joined(_ folder: String, _ file: String) -> String {
    var parts: [Substring] = []
    for part in (folder + "/" + file).split(separator: "/") {
      switch part {
      case ".": continue
      case "..": _ = parts.popLast()
      default: parts.append(part)
      }
    }
    return (folder.hasPrefix("/") ? "/" : "") + parts.joined(separator: "/")
  }
}
