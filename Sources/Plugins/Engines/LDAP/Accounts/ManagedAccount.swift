internal import Cryptography
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// An existing account of the directory whose password the engine sets. It belongs to one static role or to one set of
/// the library.
struct ManagedAccount: Sendable, Equatable {
  enum Owner: Sendable, Equatable {
    case staticRole(String)
    case librarySet(String)
  }

  var username: String
  /// Empty if the entry is found by its username.
  var entry = ""
  var owner: Owner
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

  init(username: String, owner: Owner) {
    self.username = username
    self.owner = owner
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

// MARK: Storage

extension ManagedAccount {
  var bytes: [UInt8] {
    var object: JSONObject = ["username": .string(username), "dn": .string(entry)]
    switch owner {
    case .staticRole(let name): object["static_role"] = .string(name)
    case .librarySet(let name): object["library_set"] = .string(name)
    }
    func text(_ password: SecretBytes) -> JSONValue {
      .string(password.withBytes { String(decoding: $0, as: UTF8.self) })
    }
    if let password { object["password"] = text(password) }
    if let previousPassword { object["last_password"] = text(previousPassword) }
    if let newPassword { object["new_password"] = text(newPassword) }
    if let lastRotation { object["last_rotation"] = .int(lastRotation.nanoseconds) }
    if let period { object["rotation_period"] = .int(period.nanoseconds) }
    if let due { object["due"] = .int(due.nanoseconds) }
    if let checkOut { object["check_out"] = .object(checkOut.object) }
    return JSONText(object).bytes
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let object = (try? JSONText(trusted: bytes).parsed())?.objectValue,
      let username = object["username"]?.stringValue,
      let owner = object["static_role"]?.stringValue.map({ Owner.staticRole($0) })
        ?? object["library_set"]?.stringValue.map({ Owner.librarySet($0) })
    else { throw StoreError.damaged("the record of a managed account cannot be read; restore a snapshot") }
    func secret(_ name: String) -> SecretBytes? {
      object[name]?.stringValue.map { SecretBytes(copying: $0.utf8) }
    }
    self.init(username: username, owner: owner)
    entry = object["dn"]?.stringValue ?? ""
    password = secret("password")
    previousPassword = secret("last_password")
    newPassword = secret("new_password")
    lastRotation = object["last_rotation"]?.int64Value.map { Timestamp(nanoseconds: $0) }
    period = object["rotation_period"]?.int64Value.map { TimeSpan(nanoseconds: $0) }
    due = object["due"]?.int64Value.map { Timestamp(nanoseconds: $0) }
    checkOut = object["check_out"]?.objectValue.flatMap { CheckOut($0) }
  }
}
