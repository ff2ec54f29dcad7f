internal import Primitives

/// The arguments for ssh, read as ssh reads them: options can come before and after the destination, and the first
/// value of a setting counts.
struct SSHArguments {
  /// The letters of the options that take a value.
  private static let valued: String = "BbcDEeFIiJLlmOoPpQRSWw"

  private(set) var user: String?
  private(set) var host: String = ""
  private(set) var hasPort: Bool = false
  private(set) var beforeDestination: [String] = []
  private(set) var afterDestination: [String] = []

  init(_ words: [String]) {
    var rest = words[...]
    let hasEndedOptions = readOptions(&rest)
    beforeDestination = Array(words.dropLast(rest.count + (hasEndedOptions ? 1 : 0)))
    guard let destination = rest.popFirst() else { return }
    host = destination
    if let at = destination.lastIndex(of: "@") {
      user = user ?? String(destination[..<at])
      host = String(destination[destination.utf8.index(after: at)...])
    }
    afterDestination = (hasEndedOptions && !rest.isEmpty ? ["--"] : []) + rest
    if !hasEndedOptions { _ = readOptions(&rest) }
  }

  /// Returns whether `--` has ended the options.
  private mutating func readOptions(_ words: inout ArraySlice<String>) -> Bool {
    while let word = words.first, word.hasPrefix("-"), word != "-" {
      words.removeFirst()
      if word == "--" { return true }
      let letters = word.utf8.dropFirst()
      guard let position = letters.firstIndex(where: Self.valued.utf8.contains) else { continue }
      let attached = String(decoding: letters[position...].dropFirst(), as: UTF8.self)
      note(letters[position], attached.isEmpty ? words.popFirst() ?? "" : attached)
    }
    return false
  }

  private mutating func note(_ option: UInt8, _ value: String) {
    switch option {
    case UInt8(ascii: "l"): user = user ?? value
    case UInt8(ascii: "p"): hasPort = true
    case UInt8(ascii: "o"):
      let setting = value.split { $0 == "=" || $0 == " " || $0 == "\t" }
      let name = setting.first?.lowercased()
      if name == "port" { hasPort = true }
      if name == "user", setting.count > 1 { user = user ?? String(setting[1]) }
    default: break
    }
  }
}
