internal import AuditAPI
internal import HCL
internal import Primitives

/// Refuses a key that is probably a known one with a typing error, because it could be a restriction. Other unknown
/// keys only cause warnings, because other versions of Vault and OpenBao know them.
///
/// The result for a file depends on no other file and on no variable, so the chart's hook can always check it.
package enum KeySpelling {
  package static func check(_ documents: [Stanza]) throws(ConfigurationError) {
    for document in documents {
      for (title, keys) in ServerStanzas.all {
        let ignored = keys.compactMap { key, support -> String? in if case .withoutEffect = support { key } else { nil }
        }
        for stanza in stanzas(title, in: document) { try check(stanza, among: Array(keys.keys), ignored: ignored) }
      }
      for device in (try? document.stanzas("audit", labels: 2)) ?? [] {
        for options in (try? device.stanzas("options", labels: 0, keepsCase: true)) ?? [] {
          try check(options, among: AuditOptionNames.all)
        }
        for files in stanzas("audit_files", in: device) { try check(files, among: Array(AuditReader.fileKeys.keys)) }
      }
    }
  }

  /// - Parameter ignored: known keys without effect. Nothing is lost if one of them is misspelt.
  private static func check(_ stanza: Stanza, among known: [String], ignored: [String] = []) throws(ConfigurationError)
  {
    // Stanzas can be repeated, so one that is present can still be the meant one.
    let missing = known.filter { !ignored.contains($0) && stanza.body.item($0)?.isBlock ?? true }
    for key in stanza.body.keys where !known.contains(key) {
      guard let meant = NearestWord.misspelt(as: key, among: missing) else { continue }
      throw stanza.error("unknown key \"\(key)\": did you mean \"\(meant)\"?", at: key)
    }
  }

  /// The stanzas with a title of `ServerStanzas`. Malformed ones are left to their readers.
  private static func stanzas(_ title: String, in document: Stanza) -> [Stanza] {
    title.split(separator: ">").reduce([document]) { (outer: [Stanza], part: Substring) -> [Stanza] in
      let words = part.split(separator: " ").map { String($0).trimming("\"") }
      return outer.flatMap { stanzas(words.first ?? "", labels: Array(words.dropFirst()), in: $0) }
    }
  }

  /// - Parameter labels: `TYPE` stands for any type.
  private static func stanzas(_ name: String, labels: [String], in outer: Stanza) -> [Stanza] {
    if name == "initialize" { return (try? OpenBaoInitialization.split([outer]).own) ?? [] }
    let names = name == "storage" ? [name, "backend"] : [name]
    // The titles of a listener's inner stanzas leave its type out.
    let count = name == "listener" ? 1 : labels.count
    let found = names.flatMap { (try? outer.stanzas($0, labels: count)) ?? [] }
    guard let type = labels.first, type != "TYPE" else { return found }
    return found.filter { $0.labels.first == type }
  }
}
