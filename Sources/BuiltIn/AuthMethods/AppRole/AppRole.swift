internal import Cryptography
package import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// The auth method for programs. A program logs in with the RoleID of a role and one of the role's SecretIDs.
package enum AppRole {
  package static let type = EngineType(
    name: "approle", mountClass: .auth, version: "v1.0.0+builtin.coffer", hasExpiries: true
  ) {
    MountedEngine(AppRoleMethod(context: $0))
  }
}

/// One mount of the auth method. Its storage keys:
///
/// - `role/NAME`: a role. The name is in lower case;
/// - `role-id/DIGEST`: the name of the role with that RoleID;
/// - `secret-id/FOLDER/DIGEST`: a SecretID of the role with that folder;
/// - `accessor/FOLDER/ACCESSOR`: the digest of the SecretID with that accessor;
/// - `key`: the HMAC key of the digests. With it, storage keys reveal nothing about RoleIDs and SecretIDs that can be
///   guessed.
final class AppRoleMethod: Engine {
  static let names: NameForm = .lowercased

  let context: MountContext
  private let digestKey = Locked<HMACKey?>(nil)
  private let roleCache = DecodedRecords<AppRoleRecord>()
  /// These records do not contain the SecretIDs themselves.
  let secretIDCache: DecodedRecords<SecretID> = DecodedRecords()
  let tidying = Locked(Tidying())
  /// A login locks the SecretID while it counts a use. Concurrent logins with the same SecretID wait for the lock
  /// instead of retrying their transactions. Each lock is made at its first use, because all of them take 10 kB.
  private let secretIDLocks: Locked<[Int: FiberMutex<Void>]> = Locked([:])
  private static let secretIDLockCount: Int = 64

  init(context: MountContext) { self.context = context }

  var storage: StorageView { context.storage }
  var roles: StoredCollection<AppRoleRecord> { StoredCollection(storage, "role/", cache: roleCache) }

  static func roleIDKey(_ digest: String) -> String { "role-id/" + digest }
  static func secretIDs(_ role: AppRoleRecord) -> String { "secret-id/\(role.folder)/" }
  static let accessorFolders = "accessor/"
  static func accessors(_ role: AppRoleRecord) -> String { accessorFolders + role.folder + "/" }
  static let digestKeyName = "key"

  /// A keyed digest in hexadecimal form.
  func digest(_ text: String) throws -> String {
    if let key = digestKey.withLock({ $0 }) { return Hex.encode(key.authenticate(text)) }
    // Concurrent calls load the same key.
    let key = try loadKey()
    digestKey.withLock { $0 = key }
    return Hex.encode(key.authenticate(text))
  }

  /// The digest by which a SecretID of this role is stored.
  func digest(secretID: String, of role: AppRoleRecord) throws -> String {
    if role.secretIDKey.isEmpty { return try digest(secretID) }
    return Hex.encode(HMACKey(SecretBytes(copying: role.secretIDKey.utf8)).authenticate(secretID))
  }

  private func loadKey() throws -> HMACKey {
    let newKey = context.random.bytes(32)
    let bytes = try storage.transaction { transaction in
      if let stored = try transaction.get(Self.digestKeyName) { return stored }
      transaction.put(Self.digestKeyName, newKey)
      return newKey
    }
    return HMACKey(SecretBytes(copying: bytes))
  }

  func withSecretIDLock<R>(_ digest: String, _ body: () throws -> R) throws -> R {
    let index = digest.utf8.suffix(4).reduce(0) { ($0 &* 16) &+ Int($1) } % Self.secretIDLockCount
    let lock = secretIDLocks.withLock { locks in
      let lock = locks[index] ?? FiberMutex(())
      locks[index] = lock
      return lock
    }
    return try lock.withLock { _ in try body() }
  }
}
