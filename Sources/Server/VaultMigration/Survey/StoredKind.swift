internal import JSONText
internal import Primitives

/// What the conversion knows about the entries with one path, or in one folder.
struct StoredKind: Sendable {
  enum Content: Sendable {
    /// JSON whose fields with these names are converted, or harmless. `a.b` is the field `b` of the object `a`.
    case fields(StringSet)
    /// JSON whose fields go to a route, which names those that it lacks. Those with these names do not get there.
    case forwarded(except: StringSet)
    /// Protobuf whose fields with these numbers are converted, or harmless.
    case numbers(StringSet)
    /// Values that have no settings, or of which a converter reports each.
    case whole
  }

  /// The path of the entry, or the beginning of the paths if it ends with a slash.
  let path: String
  let content: Content
  /// The names are hashes of secrets, and tell people nothing.
  var hidesNames = false

  func matches(_ name: String) -> Bool {
    path.hasSuffix("/") ? name.hasPrefix(path) || name + "/" == path : name.utf8.elementsEqual(path.utf8)
  }

  var anonymous: StoredKind { StoredKind(path: path, content: content, hidesNames: true) }

  // Lists of names are words with white space between them.

  static func fields(_ path: String, _ names: String...) -> StoredKind {
    StoredKind(path: path, content: .fields(words(names.joined(separator: " "))))
  }

  static func forwarded(_ path: String, except names: String = "") -> StoredKind {
    StoredKind(path: path, content: .forwarded(except: words(names)))
  }

  static func numbers(_ path: String, _ numbers: ClosedRange<Int>...) -> StoredKind {
    StoredKind(path: path, content: .numbers(StringSet(numbers.joined().map { String($0) })))
  }

  static func whole(_ paths: String) -> [StoredKind] {
    words(paths).sorted().map { StoredKind(path: $0, content: .whole) }
  }

  private static func words(_ text: String) -> StringSet {
    StringSet(text.utf8.split { $0.isASCIIWhitespace }.map { String(decoding: $0, as: UTF8.self) })
  }

  /// The fields of a record that have a value, and that the conversion leaves out.
  func lostFields(in record: JSONObject, prefix: String = "") -> [String] {
    record.members.filter { !Self.isUnset($0.value) }.flatMap { member -> [String] in
      let name = prefix + member.name
      switch content {
      case .whole: return []
      case .forwarded(let lost): return lost.contains(name) ? [name] : []
      case .fields(let known), .numbers(let known):
        if known.contains(name) { return [] }
        guard let inner = member.value.objectValue, known.contains(where: { $0.hasPrefix(name + ".") }) else {
          return [name]
        }
        return lostFields(in: inner, prefix: name + ".")
      }
    }
  }

  /// The zero value of a type in Go, which a record has for each setting that nobody has chosen.
  private static func isUnset(_ value: JSONValue) -> Bool {
    if let object = value.objectValue { return object.members.allSatisfy { isUnset($0.value) } }
    return APIFields.isEmpty(value) || value == "0s" || value == "0001-01-01T00:00:00Z"
  }
}
