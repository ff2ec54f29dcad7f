internal import LDAPClient
internal import Primitives

/// The names of the groups that a search found.
struct GroupNames {
  /// Only `CN` in upper case counts in names of entries.
  let isOld: Bool

  /// The values of the requested attribute, or the entry's common name if it has none.
  func names(of entry: DirectoryEntry) -> [String] {
    entry.values.isEmpty ? [name(entry.name)] : entry.texts.map(name)
  }

  /// The common name if the text is the name of an entry, as in `memberOf`. Otherwise the text.
  private func name(_ text: String) -> String {
    let attributes = EntryName(text)?.attributes ?? []
    let commonName = attributes.first { isOld ? $0.type == "CN" : $0.type.lowercased() == "cn" }
    return commonName?.value ?? text
  }
}

/// The identifier of a user or group in Active Directory (MS-DTYP, section 2.4.2).
enum SecurityIdentifier {
  /// The text form, such as `S-1-5-21-1-2-3-500`. Nil if the bytes are not an identifier.
  static func text(_ bytes: [UInt8]) -> String? {
    // Revision, number of parts, authority (big-endian), and the parts (little-endian).
    guard bytes.count >= 8, bytes[0] == 1, bytes.count == 8 + 4 * Int(bytes[1]) else { return nil }
    var text = "S-1-\(bytes[2..<8].reduce(UInt64(0)) { $0 << 8 | UInt64($1) })"
    for start in stride(from: 8, to: bytes.count, by: 4) {
      text += "-\(bytes[start..<start + 4].reversed().reduce(UInt32(0)) { $0 << 8 | UInt32($1) })"
    }
    return text
  }
}
