package import JSONText
internal import Primitives

/// Data arguments: `key=value`, `key=@file`, `key=-`, and `@file` and `-` with a JSON object.
package struct DataArguments {
  private let environment: CommandEnvironment
  private var hasReadInput = false
  package private(set) var data = JSONObject()

  private init(_ environment: CommandEnvironment) { self.environment = environment }

  /// A repeated key becomes a list.
  ///
  /// - Parameter what: beginning of the error message for invalid arguments.
  package static func parse(
    _ words: some Sequence<String>, _ environment: CommandEnvironment, or what: String = "Failed to parse K=V data"
  ) throws(CommandFailure) -> JSONObject {
    var arguments = DataArguments(environment)
    for word in words {
      do throws(FileError) { try arguments.add(word) } catch {
        throw .local("\(what): invalid key/value pair \(PlainText.quoted(word)): \(error)")
      }
    }
    return arguments.data.sorted
  }

  /// Parses the arguments as query parameters, whose values are strings.
  package static func query(
    _ words: some Sequence<String>, _ environment: CommandEnvironment
  ) throws(CommandFailure) -> [(name: String, value: String)] {
    var items: [(name: String, value: String)] = []
    for member in try parse(words, environment).members {
      for value in member.value.arrayValue ?? [member.value] { items.append((member.name, value.plainText)) }
    }
    return items
  }

  private mutating func add(_ word: String) throws(FileError) {
    if word.isEmpty { return }
    if word == "-" { return try merge(try input()) }
    guard let equals = word.utf8.firstIndex(of: UInt8(ascii: "=")) else {
      guard word.hasPrefix("@") else { throw FileError("format must be key=value") }
      return try merge(try read(String(word.dropFirst())))
    }
    let key = String(word[..<equals])
    let text = String(word[word.utf8.index(after: equals)...])
    if key.isEmpty { throw FileError("format must be key=value") }
    if text.hasPrefix("@") {
      set(key, .string(try content(of: String(text.dropFirst()), for: key)))
    } else if text.hasPrefix("\\@") {
      set(key, .string(String(text.dropFirst())))
    } else if text == "-" {
      set(key, .string(try Self.value(try input(), for: key)))
    } else {
      set(key, .string(text))
    }
  }

  private func content(of path: String, for key: String) throws(FileError) -> String {
    let bytes: [UInt8]
    do throws(FileError) { bytes = try read(path) } catch {
      // Scripts may match the text of Vault, so the hint appears only on a terminal.
      let hint = environment.isErrorTerminal ? " (for a value that begins with @, write \(key)='\\@\(path)')" : ""
      throw FileError("error reading file: \(error)\(hint)", isNotFound: error.isNotFound)
    }
    return try Self.value(bytes, for: key)
  }

  /// Keeps the data unchanged, including a byte order mark. The API transfers text, so other data would be stored
  /// incorrectly.
  private static func value(_ bytes: [UInt8], for key: String) throws(FileError) -> String {
    guard let text = String(validating: bytes, as: UTF8.self) else {
      throw FileError(
        "the data is not UTF-8 text: \(ProcessText.advice), for example "
          + "\(key)=\"$(base64 -w0 FILE)\"")
    }
    return text
  }

  private mutating func set(_ key: String, _ value: JSONValue) {
    switch data[key] {
    case nil: data[key] = value
    case .array(let values)?: data[key] = .array(values + [value])
    case let first?: data[key] = .array([first, value])
    }
  }

  /// Values of the object replace earlier values with the same key.
  private mutating func merge(_ bytes: [UInt8]) throws(FileError) {
    guard case .object(let object) = try TextFile.json(bytes) else { throw FileError("expected a JSON object") }
    for member in object.members { data[member.name] = member.value }
  }

  private func read(_ path: String) throws(FileError) -> [UInt8] { try environment.files.read(path).get() }

  private mutating func input() throws(FileError) -> [UInt8] {
    if hasReadInput { throw FileError("stdin already consumed") }
    hasReadInput = true
    return try environment.readInput().get()
  }
}
