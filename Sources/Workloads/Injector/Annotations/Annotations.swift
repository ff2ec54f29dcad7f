internal import JSONText
internal import Primitives

/// The annotations of a pod that begin with `vault.hashicorp.com/` or `openbao.org/`, without this prefix.
struct Annotations {
  static let prefix = "vault.hashicorp.com/"
  /// Counts for the names that the pod does not have with `prefix`.
  static let openBaoPrefix = "openbao.org/"
  /// Set on each pod that the webhook changed.
  static let status = "agent-inject-status"

  private let texts: StringMap<String>

  init(_ metadata: JSONObject) {
    var texts: StringMap<String> = [:]
    for prefix in [Self.openBaoPrefix, Self.prefix] {
      for member in metadata["annotations"]?.objectValue?.members ?? [] where member.name.hasPrefix(prefix) {
        texts[String(member.name.dropFirst(prefix.utf8.count))] = member.value.stringValue ?? ""
      }
    }
    self.texts = texts
  }

  /// Whether the pod asks for an agent.
  func requestsInjection() throws(InjectionError) -> Bool { try flag("agent-inject", default: false) }

  subscript(name: String) -> String? { texts[name] }

  /// An empty annotation is a value, too: it removes the setting of the installation.
  func text(_ name: String, default setting: String = "") -> String { texts[name] ?? setting }

  func flag(_ name: String, default setting: Bool) throws(InjectionError) -> Bool {
    guard let text = texts[name] else { return setting }
    return try Parsed.flag(text, name: Self.prefix + name)
  }

  func integer(_ name: String, default setting: Int64) throws(InjectionError) -> Int64 {
    guard let text = texts[name] else { return setting }
    return try Parsed.integer(text, name: Self.prefix + name)
  }

  /// A duration in Go's notation as it was written. Empty if there is none.
  func duration(_ name: String, default setting: String) throws(InjectionError) -> String {
    guard let text = texts[name] else { return setting }
    return try Parsed.duration(text, name: Self.prefix + name)
  }

  /// The parts of a list with commas, without white space and empty parts.
  func list(_ name: String, default setting: String = "") -> [String] { Parsed.list(text(name, default: setting)) }

  /// The annotations whose names begin with `group`, sorted by the rest of the name, which is not empty.
  func group(_ group: String) -> [(name: String, value: String)] {
    texts.filter { $0.key.hasPrefix(group) && $0.key.utf8.count > group.utf8.count }
      .map { (String($0.key.dropFirst(group.utf8.count)), $0.value) }
      .sorted { $0.name < $1.name }
  }

  /// The settings of a section of the agent's configuration. Names have dashes in annotations, and underscores there.
  func configuration(_ group: String) -> [(name: String, value: String)] {
    self.group(group).map { ($0.name.replacing("-", with: "_"), $0.value) }
  }
}

/// Parses the texts of annotations and settings.
enum Parsed {
  static func flag(_ text: String, name: String) throws(InjectionError) -> Bool {
    if let flag = text.isEmpty ? false : Bool(go: text) { return flag }
    throw .invalid(name, text, "\"true\" or \"false\"")
  }

  static func integer(_ text: String, name: String) throws(InjectionError) -> Int64 {
    guard let value = Int64(text) else { throw .invalid(name, text, "an integer") }
    return value
  }

  static func duration(_ text: String, name: String) throws(InjectionError) -> String {
    guard text.isEmpty || TimeSpan(go: text) != nil else { throw .invalid(name, text, "a duration such as \"30s\"") }
    return text
  }

  static func list(_ text: String) -> [String] {
    text.split(separator: ",").map { $0.trimmingWhitespace() }.filter { !$0.isEmpty }
  }
}
