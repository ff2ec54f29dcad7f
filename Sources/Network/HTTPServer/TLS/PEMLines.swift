internal import Files
internal import Primitives

/// Detects the most common error in concatenated certificate files: a file without a line feed at its end.
enum PEMLines {
  /// Empty if every certificate begins on its own line.
  static func hint(_ path: String) -> String {
    guard let bytes = try? File.read(path, upTo: 1 << 20) else { return "" }
    return isGlued(bytes[...]) ? ": two certificates share a line; put a line end between them" : ""
  }

  static func isGlued(_ text: ArraySlice<UInt8>) -> Bool {
    let mark = Array("-----BEGIN ".utf8)
    let lines = text.split { $0 == 10 || $0 == 13 }
    return lines.contains { line in
      line.indices.dropFirst().contains { line[$0] == mark[0] && line[$0...].starts(with: mark) }
    }
  }
}
