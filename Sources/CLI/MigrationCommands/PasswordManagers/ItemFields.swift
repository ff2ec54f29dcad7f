internal import JSONText
internal import Primitives

/// Collects the fields of a secret from an exported item. Names that occur twice are numbered, so no value replaces
/// another one. Programs read the plain name, so the rank decides who gets it, before the order of the file.
struct ItemFields {
  enum Rank: CaseIterable {
    /// What the password manager itself takes for the item's username, password, address and so on.
    case own
    /// The same under another spelling, if a file has both.
    case alias
    case other
  }

  private struct Entry {
    let name: String
    let value: JSONValue
    var section: String = ""
    var rank: Rank = .other
  }

  /// Leaves space for other fields in a stored value, which can have 1 MiB by default.
  static let maximumAttachedBytes = 512 << 10

  private var entries: [Entry] = []
  private var attachedBytes = 0
  var omitted: [String] = []

  func item(_ name: String, folders: [String], state: PasswordExport.State) -> PasswordExport.Item {
    var names = UniqueNames()
    var members = entries.map { JSONObject.Member(name: $0.name, value: $0.value) }
    var numbered: [PasswordExport.NumberedField] = []
    for rank in Rank.allCases {
      for (index, entry) in entries.enumerated() where entry.rank == rank {
        let needsSection = names.contains(entry.name) && !entry.section.isEmpty
        let wanted = needsSection ? "\(entry.section) \(entry.name)" : entry.name
        let given = names.claim(wanted)
        members[index] = JSONObject.Member(name: given, value: entry.value)
        // A login has a list of addresses, so their numbers are no surprise.
        if given != wanted, rank == .other || wanted != "url" { numbered.append(.init(wanted: wanted, given: given)) }
      }
    }
    return PasswordExport.Item(
      folders: folders, name: name, fields: JSONObject(members: members), omitted: omitted, numbered: numbered,
      state: state)
  }

  /// Adds a value unless it is empty.
  /// - Parameter section: the title of a group of fields. It distinguishes fields with the same name.
  mutating func add(_ name: String, _ value: JSONValue?, section: String = "", rank: Rank = .other) {
    guard let value, !Self.isEmpty(value) else { return }
    let name = [name, section].first { !$0.isEmpty } ?? "field"
    entries.append(Entry(name: name, value: value, section: section, rank: rank))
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

  mutating func add(_ name: String, _ text: String, section: String = "", rank: Rank = .other) {
    add(name, .string(text), section: section, rank: rank)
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
    entries.append(Entry(name: text == nil ? name + ".base64" : name, value: .string(value)))
  }
}
