internal import Primitives

/// Parses the words after a command into flags and arguments. Flags have one dash or two, and the forms `-name value`
/// and `-name=value`.
struct FlagParser {
  private let flags: StringMap<any AnyFlag>
  private let dashedWords: DashedWords

  /// What a word with a dash means after the first argument.
  enum DashedWords {
    /// It must be a flag.
    case flags
    /// It must be a flag, and stands among `key=value` data.
    case flagsAmongData
    /// It belongs to another program.
    case forwarded
  }

  init(for command: any Command) { self.init(flags: command.allFlags, dashedWords: command.dashedWords) }

  init(flags: [any AnyFlag], dashedWords: DashedWords) {
    var byName: StringMap<any AnyFlag> = [:]
    for flag in flags {
      byName[flag.name] = flag
      for alias in flag.aliases { byName[alias] = flag }
    }
    self.flags = byName
    self.dashedWords = dashedWords
  }

  struct Result {
    var texts: StringMap<[String]> = [:]
    var arguments: [String] = []
    var asksForHelp = false
  }

  /// What word processors and web pages make of the dash of a flag.
  private static let typographicDashes: [String] = ["\u{2010}", "\u{2011}", "\u{2013}", "\u{2014}", "\u{2212}"]
  private static let dataAdvice: String = "Data that begins with a dash must follow \"--\""

  /// The word without its dashes and its value.
  static func name(in word: String) -> String {
    let body = word.utf8.dropFirst(word.hasPrefix("--") ? 2 : 1)
    return String(decoding: body.prefix { $0 != UInt8(ascii: "=") }, as: UTF8.self)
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
        if dashedWords == .flagsAmongData, !result.arguments.isEmpty,
          Self.typographicDashes.contains(where: word.hasPrefix)
        {
          let place = "argument \(result.arguments.count + 1)"
          throw .local("\(place) begins with a typographic dash. A flag needs \"-\". \(Self.dataAdvice)")
        }
        result.arguments.append(word)
        if dashedWords == .forwarded {
          result.arguments += rest
          break
        }
        continue
      }
      let body = word.hasPrefix("--") ? word.dropFirst(2) : word.dropFirst()
      let equals = body.utf8.firstIndex(of: UInt8(ascii: "="))
      let name = Self.name(in: word)
      guard let flag = flags[name] else {
        let mayBeData = dashedWords == .flagsAmongData && !result.arguments.isEmpty
        if name == "h" || name == "help", equals == nil || !mayBeData {
          result.asksForHelp = true
        } else if mayBeData {
          // Without "=", the word can be a secret that a space has parted from its name.
          let shown = equals == nil ? "argument \(result.arguments.count + 1)" : "-\(name)"
          throw .local("flag provided but not defined: \(shown). \(Self.dataAdvice)").caused(by: .unknownFlag(name))
        } else if name.isEmpty || name.hasPrefix("-") {
          throw .local("bad flag syntax: \(word)")
        } else {
          throw .local("flag provided but not defined: -\(name)").caused(by: .unknownFlag(name))
        }
        continue
      }
      let text: String
      if let equals {
        text = String(body[body.utf8.index(after: equals)...])
      } else if !flag.takesValue {
        text = "true"
      } else if let next = rest.popFirst() {
        // After `-field $UNSET`, the flag would take the next pair, and the request would lack it.
        if flag.name == OutputFlags.field.name, dashedWords == .flagsAmongData, next.utf8.contains(UInt8(ascii: "=")),
          !result.arguments.isEmpty || next.hasPrefix("-")
        {
          throw .local("flag needs an argument: -\(name). If the name of the field contains \"=\", use -\(name)=NAME")
        }
        text = next
      } else {
        throw .local("flag needs an argument: -\(name)")
      }
      // "$A,$B" leaves only its comma.
      if flag.refusesEmptyValue, text.utf8.allSatisfy(" \t\r\n,".utf8.contains) {
        throw .local("The value of -\(flag.name) is empty. Nothing was done. Give it a value, or omit the flag.")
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
