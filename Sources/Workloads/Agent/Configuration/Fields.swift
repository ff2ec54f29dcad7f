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

  /// A duration for which zero means the default.
  func positiveSpan(_ key: String) throws(ConfigurationError) -> TimeSpan? {
    try span(key).flatMap { $0 > .zero ? $0 : nil }
  }

  /// Stanzas whose label can also be written as the key `type`: `sink "file" {}` or `sink { type = "file" }`. Each
  /// gets its type as its label.
  func typedStanzas(_ name: String) throws(ConfigurationError) -> [(type: String, stanza: Stanza)] {
    var found: [(type: String, stanza: Stanza)] = []
    func add(_ type: String, _ body: HCLBody, line: Int) {
      let block = HCLBlock(labels: [type.lowercased()], body: body, line: line, column: 0)
      found.append((type.lowercased(), Stanza(file: file, name: name, block: block)))
    }
    for block in try blocks(name, in: body) {
      let stanza = Stanza(file: file, name: name, block: block)
      if block.labels.count > 1 { throw stanza.error("this stanza needs one label") }
      if let type = try stanza.string("type") ?? block.labels.first {
        add(type, block.body, line: block.line)
        continue
      }
      // JSON: the type is the name of a nested object.
      let hasValues = block.body.items.contains { item in
        switch item.value {
        case nil, .object, .list: false
        default: true
        }
      }
      if hasValues || block.body.isEmpty { throw stanza.error("this stanza needs one label, or the key \"type\"") }
      for type in block.body.keys {
        for inner in try blocks(type, in: block.body) { add(type, inner.body, line: inner.line) }
      }
    }
    return found
  }

  /// The stanzas `sink` of `auto_auth`. They can also be in a list `sinks`, with or without their name.
  func sinkStanzas() throws(ConfigurationError) -> [(type: String, stanza: Stanza)] {
    var found = try typedStanzas("sink")
    for item in body.items where item.key == "sinks" {
      for block in try blocks("sinks", in: HCLBody(items: [item])) {
        let entry = Stanza(file: file, name: "sinks", block: block)
        if block.labels.isEmpty, entry.body.keys.allSatisfy({ $0 == "sink" }) {
          found += try entry.typedStanzas("sink")
        } else {
          let sink = HCLItem(
            key: "sink", content: .block(labels: block.labels, body: block.body), line: block.line, column: 0,
            assignmentLine: 0)
          found += try Stanza(file: file, body: HCLBody(items: [sink])).typedStanzas("sink")
        }
      }
    }
    return found
  }

  private func blocks(_ name: String, in body: HCLBody) throws(ConfigurationError) -> [HCLBlock] {
    do throws(HCLError) { return try body.blocks(name, labels: 0) } catch {
      throw ConfigurationError(file: file, line: error.line, message: error.message)
    }
  }

  /// Refuses keys that are not known, because a misspelled one would have no effect.
  func refuseUnknownKeys(_ known: StringSet) throws(ConfigurationError) {
    if let unknown = body.unknownKeys(known: known).first {
      throw error("unknown key \"\(unknown.key)\"", at: unknown.key)
    }
  }
}
