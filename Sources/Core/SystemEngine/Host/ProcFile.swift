internal import Files
internal import Primitives

/// Reads the files of the operating system's kernel below /proc (proc(5)).
enum ProcFile {
  private static let maximumBytes = 1 << 20

  /// The content of a file, or an empty string if it cannot be read.
  static func text(_ path: String) -> String { File.text(path, upTo: maximumBytes) ?? "" }

  static func lines(_ path: String) -> [Substring] { text(path).split(separator: "\n") }

  /// Parses a file with a line `name: value` for each field.
  static func fields(_ path: String) -> StringMap<String> {
    var out: StringMap<String> = [:]
    for line in lines(path) {
      guard let end = line.firstIndex(of: ":") else { continue }
      let value = line[line.index(after: end)...].drop { $0 == " " || $0 == "\t" }
      out[String(line[..<end].filter { $0 != "\t" })] = String(value)
    }
    return out
  }

  /// Converts the number of kB at the start of a value to bytes.
  static func bytes(_ value: String?) -> UInt64 {
    UInt64(value?.prefix { $0.isNumber } ?? "").map { $0 &* 1024 } ?? 0
  }

  static func names(_ folder: String) -> [String] { (try? Folder.names(in: folder)) ?? [] }
}
