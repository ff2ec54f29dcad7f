package import Primitives

/// A type for the values of flags.
package protocol FlagValue: Sendable {
  /// False for flags that need no value, such as `-force`.
  static var takesValue: Bool { get }
  /// The placeholder for the value in the help.
  static var placeholder: String { get }
  /// Parses the texts of a repeated flag in their order. Returns nil if the last text is invalid.
  init?(flagTexts: [String])
  /// The error message for an invalid text.
  static func errorMessage(_ text: String) -> String
  /// Whether an empty value means that the flag is not set, as with `-increment="$TIME"` and an unset variable.
  static var ignoresEmptyValue: Bool { get }
  /// The default in the help; empty if the help shows none.
  var defaultText: String { get }
}

extension FlagValue {
  package static func errorMessage(_ text: String) -> String { "parse error" }
  package static var ignoresEmptyValue: Bool { false }
  package var defaultText: String { "" }
}

/// A flag of a command.
package struct Flag<Value: FlagValue>: Sendable {
  package let name: String
  package let aliases: [String]
  package let defaultValue: Value
  /// The environment variable that sets the flag.
  package let variable: String
  package let help: String
  package private(set) var refusesEmptyValue: Bool = false

  /// The same flag for a value that holds something back, such as a lifetime or a key for encryption. An unset variable
  /// of a script must not lift that, so an empty value is an error.
  package var protecting: Flag {
    var flag = self
    flag.refusesEmptyValue = true
    return flag
  }

  package init(
    _ name: String, aliases: [String] = [], default defaultValue: Value, variable: String = "", _ help: String
  ) {
    self.name = name
    self.aliases = aliases
    self.defaultValue = defaultValue
    self.variable = variable
    self.help = help
  }
}

/// A flag with a value of any type, for parsing and for the help.
package protocol AnyFlag: Sendable {
  var name: String { get }
  var aliases: [String] { get }
  var variable: String { get }
  var help: String { get }
  var takesValue: Bool { get }
  var placeholder: String { get }
  var ignoresEmptyValue: Bool { get }
  var refusesEmptyValue: Bool { get }
  var defaultText: String { get }
  func accepts(_ texts: [String]) -> Bool
  func errorMessage(_ text: String) -> String
}

extension Flag: AnyFlag {
  package var takesValue: Bool { Value.takesValue }
  package var placeholder: String { Value.placeholder }
  package var ignoresEmptyValue: Bool { Value.ignoresEmptyValue }
  package var defaultText: String { defaultValue.defaultText }
  package func accepts(_ texts: [String]) -> Bool { Value(flagTexts: texts) != nil }
  package func errorMessage(_ text: String) -> String { Value.errorMessage(text) }
}

extension Flag where Value == Bool {
  package init(_ name: String, aliases: [String] = [], variable: String = "", _ help: String) {
    self.init(name, aliases: aliases, default: false, variable: variable, help)
  }
}

extension Flag where Value == String {
  package init(_ name: String, aliases: [String] = [], variable: String = "", _ help: String) {
    self.init(name, aliases: aliases, default: "", variable: variable, help)
  }
}

extension Flag where Value == [String] {
  package init(_ name: String, aliases: [String] = [], variable: String = "", _ help: String) {
    self.init(name, aliases: aliases, default: [], variable: variable, help)
  }
}

extension Flag where Value == TimeSpan {
  package init(_ name: String, aliases: [String] = [], variable: String = "", _ help: String) {
    self.init(name, aliases: aliases, default: .zero, variable: variable, help)
  }
}

extension Flag where Value == KeyValueFlag {
  package init(_ name: String, aliases: [String] = [], variable: String = "", _ help: String) {
    self.init(name, aliases: aliases, default: KeyValueFlag(), variable: variable, help)
  }
}

extension String: FlagValue {
  package static var takesValue: Bool { true }
  package static var placeholder: String { "TEXT" }
  package var defaultText: String { self }
  package init?(flagTexts: [String]) {
    guard let last = flagTexts.last else { return nil }
    self = last
  }
}

extension Bool: FlagValue {
  package static var takesValue: Bool { false }
  package static var placeholder: String { "" }
  package var defaultText: String { self ? "true" : "" }
  package init?(flagTexts: [String]) {
    self.init(go: flagTexts.last ?? "")
  }
  package static func errorMessage(_ text: String) -> String {
    "strconv.ParseBool: parsing \"\(text)\": invalid syntax"
  }
}

extension Int64: FlagValue {
  package static var takesValue: Bool { true }
  package static var placeholder: String { "NUMBER" }
  /// Zero and negative defaults mean "not set", so the help does not show them.
  package var defaultText: String { self > 0 ? String(self) : "" }
  package init?(flagTexts: [String]) {
    guard let last = flagTexts.last, let value = Int64(last) else { return nil }
    self = value
  }
  package static func errorMessage(_ text: String) -> String { "strconv.ParseInt: parsing \"\(text)\": invalid syntax" }
}

extension TimeSpan: FlagValue {
  package static var takesValue: Bool { true }
  package static var placeholder: String { "TIME" }
  package static var ignoresEmptyValue: Bool { true }
  package var defaultText: String { self == .zero ? "" : PlainText.duration(seconds: seconds) }
  package init?(flagTexts: [String]) {
    guard let last = flagTexts.last else { return nil }
    // "system" restores the server's default for a mount. The API uses a negative duration for this.
    guard let value = last == "system" ? TimeSpan.seconds(-1) : TimeSpan(api: last) else { return nil }
    self = value
  }
  package static func errorMessage(_ text: String) -> String { "time: invalid duration \"\(text)\"" }
}

/// A flag that may be repeated.
extension Array: FlagValue where Element == String {
  package static var takesValue: Bool { true }
  package static var placeholder: String { "TEXT" }
  package init?(flagTexts: [String]) { self = flagTexts }
}

/// A flag `key=value` that may be repeated; a later value of the same key wins.
package struct KeyValueFlag: FlagValue, Equatable {
  package var entries: [(key: String, value: String)] = []
  package static var takesValue: Bool { true }
  package static var placeholder: String { "KEY=VALUE" }
  package static func errorMessage(_ text: String) -> String { "missing = in KV pair: \"\(text)\"" }

  package init() {}

  package init?(flagTexts: [String]) {
    for text in flagTexts {
      guard let equals = text.firstIndex(of: "=") else { return nil }
      let key = String(text[..<equals])
      entries.removeAll { $0.key == key }
      entries.append((key, String(text[text.utf8.index(after: equals)...])))
    }
  }

  package static func == (a: KeyValueFlag, b: KeyValueFlag) -> Bool {
    a.entries.elementsEqual(b.entries) { $0.key == $1.key && $0.value == $1.value }
  }
}
