internal import Primitives

/// Parses the words after a command into flags and arguments. Flags have one dash or two, and the forms `-name value`
/// and `-name=value`.
struct FlagParser {
  private let flags: StringMap<any AnyFlag>
  /// Whether words after the first argument can be flags. False if the arguments are data, which can begin with a dash.
  private let allowsTrailing: Bool

  init(flags: [any AnyFlag], allowsTrailing: Bool) {
    var byName: StringMap<any AnyFlag> = [:]
    for flag in flags {
      byName[flag.name] = flag
      for alias in flag.aliases { byName[alias] = flag }
    }
    self.flags = byName
    self.allowsTrailing = allowsTrailing
  }

  struct Result {
    var texts: StringMap<[String]> = [:]
    var arguments: [String] = []
    /// Words after the first argument that look like flags, but are parsed as arguments.
    var ignored: [String] = []
    var asksForHelp = false
  }

  func parse(_ words: [String]) throws(CommandFailure) -> Result {
    var result = Result()
    var rest = words[...]
    while let word = rest.popFirst() {
      if word == "--" {
        result.arguments += rest
        break
      }
      guard word.hasPrefix("-"), word.utf8.count > 1 else {
        result.arguments.append(word)
        if !allowsTrailing {
          for later in rest.prefix(while: { $0 != "--" }) where later.hasPrefix("-") && later.utf8.count > 1 {
            result.ignored.append(later)
          }
          result.arguments += rest
          break
        }
        continue
      }
      let body = word.hasPrefix("--") ? word.dropFirst(2) : word.dropFirst()
      let equals = body.firstIndex(of: "=")
      let name = String(body[..<(equals ?? body.endIndex)])
      if name.isEmpty || name.hasPrefix("-") { throw .local("bad flag syntax: \(word)") }
      guard let flag = flags[name] else {
        if name == "h" || name == "help" {
          result.asksForHelp = true
          continue
        }
        throw .local("flag provided but not defined: -\(name)")
      }
      let text: String
      if let equals {
        text = String(body[body.utf8.index(after: equals)...])
      } else if !flag.takesValue {
        text = "true"
      } else if let next = rest.popFirst() {
        text = next
      } else {
        throw .local("flag needs an argument: -\(name)")
      }
      if text.isEmpty && flag.ignoresEmptyValue { continue }
      let texts = result.texts[flag.name, default: []] + [text]
      guard flag.accepts(texts) else {
        let kind = flag.takesValue ? "value" : "boolean value"
        throw .local(
          "invalid \(kind) \"\(text)\" for \(flag.takesValue ? "flag " : "")-\(name): \(flag.errorMessage(text))")
      }
      result.texts[flag.name] = texts
    }
    return result
  }
}
