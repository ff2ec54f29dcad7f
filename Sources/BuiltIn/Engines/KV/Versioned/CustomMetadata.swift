internal import EngineAPI
internal import FieldCopies
internal import JSONText
internal import Primitives

/// Converts values of `custom_metadata` to strings and validates their limits.
enum CustomMetadata {
  private static let maximumEntries = 64
  private static let maximumNameBytes = 128
  private static let maximumValueBytes = 512
  private static let prefix = "custom_metadata validation failed: "

  /// The validated entries as strings.
  /// - Throws: an `EngineError` with status 400 that lists all violations of the limits.
  static func entries(_ object: JSONObject) throws(EngineError) -> [(String, String)] {
    var entries: [(String, String)] = []
    for member in object.members {
      do throws(FieldMismatch) { entries.append((member.name, try Coercion.string(member.value))) } catch {
        throw .invalid(prefix + "the value of key \(quoted(member.name)): \(error.reason)")
      }
    }
    if entries.count > maximumEntries {
      let message = "payload must contain at most \(maximumEntries) keys, provided \(entries.count)"
      throw .list(status: 400, [prefix + message])
    }
    let messages = entries.flatMap { violations(name: $0.0, value: $0.1) }
    if !messages.isEmpty { throw .list(status: 400, messages.map { prefix + $0 }) }
    return entries
  }

  /// The JSON for storage and responses: an object sorted by name, or `null` if there are no entries.
  static func json(_ entries: [(String, String)]) -> [UInt8] {
    if entries.isEmpty { return JSONText.null.bytes }
    return JSONText(sorting: .object(JSONObject(entries.map { ($0.0, .string($0.1)) }))).bytes
  }

  /// Applies a patch to the stored entries. A null value removes its entry. The limits are only checked for the entries
  /// of the patch.
  static func patched(_ stored: [UInt8], with patch: JSONObject) throws -> [UInt8] {
    let added = try entries(JSONObject(members: patch.members.filter { !$0.value.isNull }))
    var object = try JSONText(trusted: stored).parsed().objectValue ?? [:]
    for member in patch.members where member.value.isNull { object[member.name] = nil }
    for (name, value) in added { object[name] = .string(value) }
    return object.isEmpty ? JSONText.null.bytes : JSONText(sorting: .object(object)).bytes
  }

  /// Only a patch removes the marks of copies: without them, a rotation would revoke a value that is still in use.
  static func replacing(_ stored: [UInt8], by new: [UInt8]) throws -> [UInt8] {
    let marks = (try JSONText(trusted: stored).parsed().objectValue?.members ?? []).filter { FieldCopy.isMark($0.name) }
    if marks.isEmpty { return new }
    return try patched(
      JSONText(JSONObject(members: marks)).bytes, with: JSONText(trusted: new).parsed().objectValue ?? [:])
  }

  private static func violations(name: String, value: String) -> [String] {
    var found: [String] = []
    let quoted = quoted(name)
    if !(1...maximumNameBytes).contains(name.utf8.count) {
      found.append("length of key \(quoted) is \(name.utf8.count) but must be 0 < len(key) <= \(maximumNameBytes)")
    }
    if !(1...maximumValueBytes).contains(value.utf8.count) {
      found.append(
        "length of value for key \(quoted) is \(value.utf8.count) but must be 0 < len(value) <= \(maximumValueBytes)")
    }
    if !isPrintable(name) { found.append("key \(quoted) (\(name)) contains unprintable characters") }
    if !isPrintable(value) { found.append("value for key \(quoted) contains unprintable characters") }
    return found
  }

  /// Letters, marks, numbers, punctuation, symbols and the ASCII space.
  private static func isPrintable(_ text: String) -> Bool { text.unicodeScalars.allSatisfy(isPrintable) }

  private static func isPrintable(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.properties.generalCategory {
    case .control, .format, .surrogate, .privateUse, .unassigned, .lineSeparator, .paragraphSeparator: false
    case .spaceSeparator: scalar == " "
    default: true
    }
  }

  /// The string in double quotes, with escape sequences for unprintable characters.
  static func quoted(_ text: String) -> String {
    var out = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": out += "\\\""
      case "\\": out += "\\\\"
      case "\n": out += "\\n"
      case "\r": out += "\\r"
      case "\t": out += "\\t"
      default:
        if isPrintable(scalar) {
          out.unicodeScalars.append(scalar)
        } else {
          let digits = String(scalar.value, radix: 16)
          let width = scalar.value < 0x80 ? 2 : scalar.value < 0x10000 ? 4 : 8
          out += width == 2 ? "\\x" : width == 4 ? "\\u" : "\\U"
          out += String(repeating: "0", count: width - digits.utf8.count) + digits
        }
      }
    }
    return out + "\""
  }
}
