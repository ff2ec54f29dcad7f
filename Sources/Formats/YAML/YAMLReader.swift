internal import CYAML
internal import Glibc
package import JSONText
internal import Primitives

/// A syntax error in YAML text, with its line.
package struct YAMLError: Error, Equatable, CustomStringConvertible {
  package let line: Int
  package let message: String
  package var description: String { "line \(line): \(message)" }
}

/// Reads one YAML document as JSON. Anchors, aliases, tags and duplicate keys are errors, and so are words that are
/// booleans only in some versions of YAML.
package struct YAMLReader {
  private static let maxDepth = 32

  /// - Parameter maxMegabytes: how long the text may be, in MiB.
  package static func read(_ bytes: [UInt8], maxMegabytes: Int = 1) throws(YAMLError) -> JSONValue {
    guard bytes.count <= maxMegabytes << 20 else {
      throw YAMLError(line: 1, message: "the text is longer than \(maxMegabytes) MiB")
    }
    guard String(validating: bytes, as: UTF8.self) != nil else {
      throw YAMLError(line: 1, message: "the text is not UTF-8")
    }
    let events = try EventStream(bytes)
    do throws(YAMLError) {
      var reader = YAMLReader(events)
      return try reader.document()
    } catch { throw explained(error, bytes) }
  }

  /// Text from web pages can contain no-break spaces, which look like spaces but are not.
  private static func explained(_ error: YAMLError, _ bytes: [UInt8]) -> YAMLError {
    let lines = bytes.split(separator: 10, omittingEmptySubsequences: false)
    guard lines.indices.contains(error.line - 1) else { return error }
    let line = lines[error.line - 1]
    guard zip(line, line.dropFirst()).contains(where: { $0 == 0xC2 && $1 == 0xA0 }) else { return error }
    return YAMLError(line: error.line, message: error.message + " (the line has a no-break space)")
  }

  private let events: EventStream

  private init(_ events: EventStream) { self.events = events }

  private mutating func document() throws(YAMLError) -> JSONValue {
    var value = JSONValue.null
    var documents = 0
    while true {
      let event = try events.next()
      switch event.kind {
      case .streamEnd: return value
      case .documentStart:
        documents += 1
        if documents > 1 { throw event.error("expected only one document") }
        value = try self.value(try events.next(), depth: 0)
      default: continue
      }
    }
  }

  private mutating func value(_ event: EventStream.Event, depth: Int) throws(YAMLError) -> JSONValue {
    guard depth < Self.maxDepth else { throw event.error("nested too deeply") }
    switch event.kind {
    case .scalar(let text, let isPlain): return isPlain ? try PlainScalar.value(text, event) : .string(text)
    case .sequenceStart:
      var values: [JSONValue] = []
      while true {
        let element = try events.next()
        if element.kind == .sequenceEnd { return .array(values) }
        values.append(try value(element, depth: depth + 1))
      }
    case .mappingStart:
      var members: [JSONObject.Member] = []
      var names = StringSet()
      while true {
        let key = try events.next()
        if key.kind == .mappingEnd { return .object(JSONObject(members: members)) }
        guard case .scalar(let name, _) = key.kind else { throw key.error("a key must be a text") }
        guard names.insert(name).inserted else { throw key.error("duplicate key \"\(name)\"") }
        members.append(JSONObject.Member(name: name, value: try value(try events.next(), depth: depth + 1)))
      }
    default: throw event.error("a value is missing")
    }
  }
}
