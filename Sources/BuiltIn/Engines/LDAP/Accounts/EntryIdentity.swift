internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import Primitives

/// Identifies an LDAP entry, independently of which of its names was used to find it.
struct EntryIdentity: Record, Equatable {
  /// The entry's normalised distinguished name.
  var name: String = ""
  /// The entry's `objectGUID` or `entryUUID` in hex, which survives a move. Empty if the directory shows neither.
  var id: String = ""

  static let schema: RecordSchema<EntryIdentity> = RecordSchema("an entry") { entry in
    entry.state(\.name, "dn").essential()
    entry.state(\.id, "id")
  }
}

extension EntryIdentity {
  init?(typed text: String) {
    guard let name = EntryName(text) else { return nil }
    self.init(name: name.normalized)
  }

  init(_ text: String, in session: any DirectorySession) throws(LDAPError) {
    var entry = try session.entry(text, attribute: "objectGUID")
    if entry?.values.isEmpty != false { entry = try session.entry(text, attribute: "entryUUID") ?? entry }
    self.init(
      name: EntryName(entry?.name ?? text)?.normalized ?? text, id: Hex.encode(entry?.values.first ?? []))
  }

  func isSame(as other: EntryIdentity) -> Bool { name == other.name || !id.isEmpty && id == other.id }
}

/// An index of which static role or library set owns which LDAP entry.
struct EntryOwners {
  private let engine: EntryIdentity?
  private var byName: StringMap<[ManagedAccount]> = [:]
  private var byID: StringMap<[ManagedAccount]> = [:]

  init(_ accounts: [ManagedAccount], engine: EntryIdentity?) {
    self.engine = engine
    for account in accounts {
      guard let entry = account.knownEntry else { continue }
      byName[entry.name, default: []].append(account)
      if !entry.id.isEmpty { byID[entry.id, default: []].append(account) }
    }
  }

  func owner(of entry: EntryIdentity, except username: String = "") -> ManagedAccount? {
    ((byName[entry.name] ?? []) + (byID[entry.id] ?? [])).first { $0.username != username }
  }

  func conflict(of account: ManagedAccount) -> String? {
    guard let entry = account.knownEntry else { return nil }
    if engine?.isSame(as: entry) == true {
      return "\"\(account.username)\" is the account of binddn, so only rotate-root can change its password"
    }
    return owner(of: entry, except: account.username).map {
      "\"\(account.username)\" is already managed by the secrets engine, as \"\($0.username)\" of \($0.title)"
    }
  }
}
