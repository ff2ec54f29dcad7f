internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import SecretMemory

/// An existing account of the directory whose password the engine sets. It belongs to one static role or to one set of
/// the library.
struct ManagedAccount: Record {
  static let entryField: Field<String> = .string(
    "dn", "The name of its entry. Default: the entry below userdn whose userattr is the username.")
  static let periodField: Field<TimeSpan> = .duration(
    "rotation_period", "The time between rotations, at least 5 seconds.")

  var username: String = ""
  /// Empty if the entry is found by its username.
  var entry = ""
  var staticRole: String?
  var librarySet: String?
  /// Nil until the first rotation.
  var password: SecretBytes?
  var previousPassword: SecretBytes?
  /// The password of an unfinished rotation. It is stored before the directory receives it. After a crash in between,
  /// the engine sets the same password again, so the stored password is the one that works.
  var newPassword: SecretBytes?
  var lastRotation: Timestamp?
  /// The time between rotations. Nil for accounts of the library.
  var period: TimeSpan?
  /// When the next rotation is due. Nil for accounts of the library.
  var due: Timestamp?
  /// Who has borrowed the account. Nil if it is available.
  var checkOut: CheckOut?
  /// Nil until the directory was asked.
  var identity: EntryIdentity?

  var knownEntry: EntryIdentity? { identity ?? EntryIdentity(typed: entry) }
  /// The path of its role or set.
  var title: String { staticRole.map { "static-role/" + $0 } ?? "library/" + (librarySet ?? "") }

  /// Requests and responses are those of static roles.
  static let schema: RecordSchema<ManagedAccount> = RecordSchema("a managed account") { account in
    account.field(\.username, "username", "The name of an existing account.").essential()
      .checked("username must not be empty") { !$0.isEmpty }
      .required("username is a required field to manage a static account")
    account.field(\.entry, entryField).freeText()
    account.field(\.period, periodField)
      .checked("rotation_period must be 5 seconds or more") { ($0 ?? .zero) >= .seconds(5) }
      .required("rotation_period is required to create static accounts")
    account.state(\.staticRole, "static_role")
    account.state(\.librarySet, "library_set")
    account.damaged { $0.staticRole == nil && $0.librarySet == nil }
    account.state(\.password, "password")
    account.state(\.previousPassword, "last_password")
    account.state(\.newPassword, "new_password")
    account.state(\.lastRotation, "last_rotation").shown(.unlessDefault, as: "last_vault_rotation")
    account.state(\.due, "due")
    account.state(\.checkOut, "check_out")
    account.state(\.identity, "identity").stored(.unlessDefault)
  }

  /// Directories ignore case in names, so two spellings are the same account. Names can be longer than storage keys.
  static func id(_ username: String) -> String {
    Hex.encode(HashFunction.sha256.digest(of: Array(username.lowercased().utf8)))
  }

  var id: String { Self.id(username) }
  var key: String { LDAPMount.Folder.accounts + id }

  mutating func rotated(at now: Timestamp) {
    previousPassword = password
    password = newPassword
    newPassword = nil
    lastRotation = now
    due = period.map { now + $0 }
  }

  /// After a rotation while the clock was ahead, the next one is due now.
  func due(at now: Timestamp) -> Timestamp? {
    guard let due, let period else { return due }
    return due.isAhead(of: now + period) ? now : due
  }
}
