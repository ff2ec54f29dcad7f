internal import DirectoryAccess
package import EngineAPI
internal import JSONText
internal import LDAPClient
internal import ManagedAccounts
internal import Primitives
internal import StorageAPI

/// The LDAP secrets engine. It rotates the passwords of existing accounts of a directory, lends accounts of a library,
/// and creates accounts on demand.
package enum LDAPSecrets {
  package static let type = EngineType(
    name: "ldap", mountClass: .secret, version: "v1.0.0+builtin.coffer", engine: LDAPMount.self
  ) { MountedEngine(LDAPMount(context: $0, connect: $0.openDirectory)) }
}

/// A mount of the engine, for one directory.
struct LDAPMount: Engine {
  static let names: NameForm = .withoutTrailingSlashes

  typealias Connect = @Sendable (LDAPSettings) throws(LDAPError) -> any DirectorySession

  static let routes = configurationRoutes + staticRoleRoutes + libraryRoutes + dynamicRoleRoutes

  let context: MountContext
  let connect: Connect
  /// The account that changes the directory.
  let bindAccount: BindAccount
  /// Schedules the rotations of managed accounts, by the ID of the account.
  let rotations = PasswordRotations()
  /// Nil while the entries of all accounts are known.
  let nextIdentification: Locked<Timestamp?> = Locked(Timestamp(seconds: 0))
  let creations: AccountCreations
  let restored: RestoreVerification
  let daily: DailyVerification
  var storage: StorageView { context.storage }
  var accounts: StoredCollection<ManagedAccount> { StoredCollection(storage, Folder.accounts) }
  var library: StoredCollection<LibrarySet> { StoredCollection(storage, Folder.library) }
  var dynamicRoles: StoredCollection<DynamicRole> { StoredCollection(storage, Folder.dynamicRoles) }

  init(context: MountContext, connect: @escaping Connect) {
    self.context = context
    self.connect = connect
    bindAccount = BindAccount(context: context, configurationKey: LDAPMountConfiguration.key)
    creations = AccountCreations(context)
    restored = RestoreVerification(context, longestPause: .minutes(5))
    daily = DailyVerification(context)
  }

  /// Prefixes of storage keys.
  enum Folder {
    /// A `ManagedAccount` by its ID.
    static let accounts = "accounts/"
    /// The ID of the role's account.
    static let staticRoles = "static-roles/"
    static let library = "library/"
    static let dynamicRoles = "roles/"
  }

  var workChangesOtherSystems: Bool { true }

  func work(now: Timestamp) throws -> Timestamp? {
    // An error in one task must not prevent the other.
    let tasks: [() throws -> Timestamp?] = [
      { try bindAccount.finishRotation(now: now) { try rotationSetup(isBackground: true) } },
      { try identifyStoredAccounts(now: now) },
      { try creations.cleanUp(now: now, delete: cleanUp) }, { try rotateDueAccounts(now: now) },
    ]
    let times = tasks.map { task -> Timestamp? in
      do { return try task() } catch {
        context.log(
          "a background task failed and will be retried",
          ["error": (error as? StoreError).map { "\($0)" } ?? ""])
        return now + Self.pauseAfterFailure
      }
    }
    return times.compactMap(\.self).min()
  }

  private static let pauseAfterFailure = TimeSpan.seconds(15)

  func problems() throws -> [EngineProblem] {
    try rotations.problems(in: storage) + restored.problems + creations.problems
      + rotations.conflicts.problems(search: conflicts)
  }

  // MARK: Leases

  /// What a lease is about.
  enum LeaseKind {
    static let dynamicAccount = "creds"
    static let checkOut = "check-out"
  }

  func remainder(of lease: LeaseRequest) -> String? {
    "the connections that are bound as the account, and its Kerberos tickets"
  }

  func revoke(_ lease: LeaseRequest) throws {
    let isCheckOut = lease.kind == LeaseKind.checkOut
    try creations.revoke(lease) { try isCheckOut ? endCheckOut($0) : deleteDynamicAccount($0) }
  }

  /// Deletes what an interrupted request has left.
  private func cleanUp(_ account: JSONObject) throws {
    let isCheckOut = (try? CheckOut(storedFields: account)) != nil
    try isCheckOut ? endCheckOut(account) : undoCreation(account, isBackground: true)
  }

  func renew(_ lease: LeaseRequest, increment: TimeSpan) throws -> LeaseRequest {
    var renewed = lease
    let name = lease.internalData[Self.roleMember]?.stringValue ?? ""
    if lease.kind == LeaseKind.checkOut {
      guard let set = try library[name].get() else { throw EngineError.invalid("unable to renew: set does not exist") }
      renewed.ttl = set.ttl
      renewed.maxTTL = set.maxTTL
    } else {
      guard let role = try dynamicRoles[name].get() else {
        throw EngineError.invalid("unable to renew: role does not exist")
      }
      renewed.ttl = role.defaultTTL
      renewed.maxTTL = role.maxTTL
    }
    if increment > .zero { renewed.ttl = increment }
    return renewed
  }

  /// The member of a lease's data with the name of its role or set.
  static let roleMember = "role"
}
