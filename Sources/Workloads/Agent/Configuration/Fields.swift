internal import HCL
internal import Primitives
internal import ServerConfiguration

// The agent's configuration has no secrets, so its errors can show the values.

extension Stanza {
  /// A duration. The error shows the text.
  func span(_ key: String) throws(ConfigurationError) -> TimeSpan? {
    guard let text = try string(key) else { return nil }
    if let span = TimeSpan(api: text.trimmingWhitespace()), span >= .zero { return span }
    throw error("\"\(key)\" must be a duration such as 90s, 12h or 7d, not \"\(text)\"", at: key)
  }

  /// The permissions of a file: a text in octal, or a number. A number that begins with 0 is octal, too.
  func fileMode(_ key: String) throws(ConfigurationError) -> UInt32? {
    guard let text = try string(key) else { return nil }
    let isText = if case .string = body.item(key)?.value { true } else { false }
    guard let mode = UInt32(text, radix: isText || text.hasPrefix("0") ? 8 : 10), mode <= 0o7777 else {
      throw error("\"\(key)\" must be an octal number such as \"0640\", not \"\(text)\"", at: key)
    }
    return mode
  }

  /// An attribute with a list, or with one text.
  func words(_ key: String) throws(ConfigurationError) -> [String]? {
    if case .string(let text) = body.item(key)?.value { return text.isEmpty ? [] : [text] }
    return try strings(key)
  }

  /// Stanzas whose label can also be written as the key `type`: `sink "file" {}` or `sink { type = "file" }`.
  func typedStanzas(_ name: String) throws(ConfigurationError) -> [(type: String, stanza: Stanza)] {
    var found: [(type: String, stanza: Stanza)] = []
    let blocks: [HCLBlock]
    do throws(HCLError) { blocks = try body.blocks(name, labels: 0) } catch {
      throw ConfigurationError(file: file, line: error.line, message: error.message)
    }
    for block in blocks {
      let stanza = Stanza(file: file, name: name, block: block)
      if let type = block.labels.first {
        found.append((type, stanza))
      } else if let type = try stanza.string("type") {
        found.append((type, stanza))
      } else {
        // JSON: the type is the name of a nested object.
        for inner in try self.stanzas(name, labels: 1) { found.append((inner.labels.first ?? "", inner)) }
        break
      }
    }
    return found
  }

  /// Refuses keys that are not known, because a misspelled one would have no effect.
  func refuseUnknownKeys(_ known: StringSet) throws(ConfigurationError) {
    if let unknown = body.unknownKeys(known: known).first {
      throw error("unknown key \"\(unknown.key)\"", at: unknown.key)
    }
  }
}
