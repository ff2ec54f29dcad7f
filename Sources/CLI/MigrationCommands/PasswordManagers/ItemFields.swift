internal import JSONText
internal import Primitives

/// Collects the fields of a secret from an exported item. Names that occur twice are numbered, so no value replaces
/// another one.
struct ItemFields {
  /// Leaves space for other fields in a stored value, which can have 1 MiB by default.
  static let maximumAttachedBytes = 512 << 10

  private var names = UniqueNames()
  private var members: [JSONObject.Member] = []
  private var attachedBytes = 0
  var omitted: [String] = []

  var object: JSONObject { JSONObject(members: members) }

  /// Adds a value unless it is empty.
  /// - Parameter section: the title of a group of fields. It distinguishes fields with the same name.
  mutating func add(_ name: String, _ value: JSONValue?, section: String = "") {
    guard let value, !Self.isEmpty(value) else { return }
    var name = name.isEmpty ? section : name
    if name.isEmpty { name = "field" }
    if names.contains(name) && !section.isEmpty { name = "\(section) \(name)" }
    members.append(JSONObject.Member(name: names.claim(name), value: value))
  }

  private static func isEmpty(_ value: JSONValue) -> Bool {
    switch value {
    case .null: true
    case .string(let text): text.isEmpty
    case .array(let values): values.isEmpty
    case .object(let object): object.isEmpty
    case .bool, .number: false
    }
  }

  mutating func add(_ name: String, _ text: String, section: String = "") {
    add(name, .string(text), section: section)
  }

  /// Notes how many things of a kind are left out.
  mutating func omit(_ count: Int?, _ kind: String) {
    if let count, count > 0 { omitted.append(count == 1 ? "1 \(kind)" : "\(count) \(kind)s") }
  }

  /// Whether the secret has space for an attachment of this size, in the longer form. If not, it is named as omitted.
  mutating func hasSpace(for name: String, _ size: Int) -> Bool {
    if size / 3 * 4 + 4 + attachedBytes <= Self.maximumAttachedBytes { return true }
    omitted.append("the attachment \(name) (\(size) bytes)")
    return false
  }

  /// Adds a text file as it is, and any other file in Base64.
  mutating func attach(_ name: String, _ content: [UInt8]) {
    let text = content.contains(0) ? nil : String(validating: content, as: UTF8.self)
    let value = text ?? Base64.encode(content)
    attachedBytes += value.utf8.count
    members.append(
      JSONObject.Member(name: names.claim(text == nil ? name + ".base64" : name), value: .string(value)))
  }
}
