package import JSONText
internal import Primitives

extension JSONValue {
  /// The value in the notation of Go's `%v`, which scripts read: `map[a:b]`, `[x y]`, `<nil>`.
  package var plainText: String {
    switch self {
    case .null: "<nil>"
    case .bool(let value): value ? "true" : "false"
    case .number(let number): number.text
    case .string(let text): text
    case .array(let values): "[" + values.map(\.plainText).joined(separator: " ") + "]"
    case .object(let object):
      "map[" + object.sorted.members.map { "\($0.name):\($0.value.plainText)" }.joined(separator: " ") + "]"
    }
  }
}

package enum PlainText {
  /// A string in the notation of Go's `%q`, for common characters.
  package static func quoted(_ text: String) -> String {
    var quoted = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"", "\\": quoted += "\\\(scalar)"
      case "\n": quoted += "\\n"
      case "\r": quoted += "\\r"
      case "\t": quoted += "\\t"
      default: quoted.unicodeScalars.append(scalar)
      }
    }
    return quoted + "\""
  }

  /// A list in the notation of Go's `%q`: `["a" "b"]`.
  package static func quoted(_ texts: [String]) -> String {
    "[" + texts.map { JSONText(.string($0)).string }.joined(separator: " ") + "]"
  }

  /// One word for a shell, for names in commands that people paste.
  package static func shellWord(_ text: String) -> String { oneLine(text).shellWord }

  /// An error of another system on one line. Its control characters could change what a terminal shows.
  package static func oneLine(_ text: String) -> String {
    let words = text.unicodeScalars.split { $0 == " " || $0.isControl }
    return words.map { String(Substring($0)) }.joined(separator: " ")
  }

  /// A duration without zero parts: `768h`, `59m58s`, `0s`.
  package static func duration(seconds: Int64) -> String {
    if seconds == 0 { return "0s" }
    var text = TimeSpan.seconds(seconds).goDescription
    if text.hasSuffix("m0s") { text.removeLast(2) }
    if let hours = text.firstIndex(of: "h") {
      let rest = text[text.index(after: hours)...]
      if rest.hasPrefix("0m") { text = String(text[...hours]) + rest.dropFirst(2) }
    }
    return text
  }

  /// The value of a field in a table. If the name of a number means a duration, the number is formatted as one.
  package static func cell(_ name: String, _ value: JSONValue) -> String {
    if isDuration(name), let seconds = value.int64Value { return duration(seconds: seconds) }
    return value.plainText
  }

  private static func isDuration(_ name: String) -> Bool {
    switch name {
    case "period", "ttl", "duration", "lease_max", "ttl_max": true
    default: name.hasSuffix("_period") || name.hasSuffix("_ttl") || name.hasSuffix("_duration")
    }
  }
}

extension JSONValue {
  /// The text of a table cell. Empty for null.
  package var cell: String { isNull ? "" : plainText }
}

extension JSONValue? {
  package var cell: String { map(\.cell) ?? "" }
}
