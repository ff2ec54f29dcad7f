internal import Primitives

/// The profiles in `~/.aws/config` and `~/.aws/credentials`.
struct SharedProfiles {
  enum File { case config, credentials }

  private var profiles: StringMap<StringMap<String>> = [:]

  /// The settings that have a value. Nil if no file has the profile.
  subscript(name: String) -> StringMap<String>? { profiles[name] }

  /// Adds the settings of a file. They replace earlier ones.
  /// - Parameter path: for messages.
  mutating func add(_ bytes: [UInt8], _ file: File, path: String) throws(AWSError) {
    guard bytes.count <= 1 << 20 else { throw AWSError(.refused, "\(path) is too large") }
    let lines = bytes.withoutByteOrderMark.split(separator: 10, omittingEmptySubsequences: false)
    var profile: String?
    // Lines that are indented further than a setting without a value are its parts.
    var parentIndent: Int?
    for (index, line) in lines.enumerated() {
      let text = Self.withoutComment(line)
      let indent = line.prefix(while: Self.isBlank).count
      if text.isEmpty || parentIndent.map({ indent > $0 }) == true { continue }
      parentIndent = nil
      if text.hasPrefix("["), text.hasSuffix("]") {
        profile = Self.profile(inSection: text.dropFirst().dropLast().trimmingWhitespace(), file)
        if let profile, profiles[profile] == nil { profiles[profile] = [:] }
      } else if let sign = text.utf8.firstIndex(where: { $0 == UInt8(ascii: "=") || $0 == UInt8(ascii: ":") }) {
        let name = text[..<sign].trimmingWhitespace().lowercased()
        let value = Self.unquoted(text[sign...].dropFirst().trimmingWhitespace())
        if value.isEmpty { parentIndent = indent }
        if let profile { profiles[profile]?[name] = value.isEmpty ? nil : value }
      } else {
        throw AWSError(.refused, "line \(index + 1) of \(path) is neither a section nor a setting")
      }
    }
  }

  private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 }

  /// A comment begins a line, or follows a blank outside of quotes.
  private static func withoutComment(_ line: ArraySlice<UInt8>) -> String {
    var quote: UInt8?
    var previous: UInt8 = 0x20
    let kept = line.prefix { byte in
      defer { previous = byte }
      if byte == quote {
        quote = nil
      } else if quote == nil, "\"'".utf8.contains(byte) {
        quote = byte
      }
      return quote != nil || !isBlank(previous) || !"#;".utf8.contains(byte)
    }
    return String(decoding: kept, as: UTF8.self).trimmingWhitespace()
  }

  private static func unquoted(_ text: String) -> String {
    let bytes = text.utf8
    guard let quote = bytes.first, "\"'".utf8.contains(quote), bytes.last == quote,
      bytes.count(where: { $0 == quote }) == 2
    else { return text }
    return String(text.dropFirst().dropLast())
  }

  /// Nil for sections that are not profiles.
  private static func profile(inSection section: String, _ file: File) -> String? {
    if file == .credentials || section == "default" { return section }
    let word = "profile"
    guard section.hasPrefix(word), section.utf8.dropFirst(word.utf8.count).first.map(isBlank) == true else {
      return nil
    }
    return unquoted(section.dropFirst(word.utf8.count).trimmingWhitespace())
  }
}
