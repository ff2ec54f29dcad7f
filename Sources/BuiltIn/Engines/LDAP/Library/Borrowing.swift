internal import DirectoryAccess
internal import EngineAPI
internal import JSONText
internal import LDAPClient
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

/// Lends accounts of the library, and takes them back.
extension LDAPMount {
  private static let usernameMember = "username"

  /// One request at a time chooses an account of the set.
  func checkOut(_ name: String, _ call: Call) throws -> Reply {
    try exclusively("set/" + name) { try lendAny(of: name, call) }
  }

  private func lendAny(of name: String, _ call: Call) throws -> Reply {
    let set = try requiredSet(name)
    let requested = try call[LibrarySet.ttlField] ?? .zero
    let ttl = requested > .zero && (set.ttl == .zero || requested < set.ttl) ? requested : set.ttl
    let checkOut = CheckOut(id: context.random.uuid(), borrower: call.principal)
    for username in set.usernames {
      guard try account(ManagedAccount.id(username))?.isAvailable == true,
        (try? restored.requireWorking(ManagedAccount.id(username), of: self)) != nil
      else { continue }
      let data = Self.leaseData(of: checkOut, username: username, set: name)
      do {
        return try creations.create(data, now: call.now, delete: endCheckOut) {
          let password = try lend(username, to: checkOut)
          var reply = Reply.data([
            "password": .string(password.withBytes { String(decoding: $0, as: UTF8.self) }),
            "service_account_name": .string(username),
          ])
          reply.lease = LeaseRequest(
            kind: LeaseKind.checkOut, internalData: [:], ttl: ttl, maxTTL: set.maxTTL, renewable: true)
          return reply
        }
      } catch is AlreadyLent { continue }
    }
    throw EngineError.invalid("No service accounts available for check-out.")
  }

  static func leaseData(of checkOut: CheckOut, username: String, set: String) -> JSONObject {
    var data = checkOut.storedFields
    data[usernameMember] = .string(username)
    data[roleMember] = .string(set)
    return data
  }

  /// Another request has changed the account.
  private struct AlreadyLent: Error {}

  private func lend(_ username: String, to checkOut: CheckOut) throws -> SecretBytes {
    try storage.transaction { transaction in
      let stored = accounts[ManagedAccount.id(username)]
      guard var account = try stored.get(in: &transaction), account.isAvailable, let password = account.password
      else { throw AlreadyLent() }
      account.checkOut = checkOut
      stored.put(account, in: &transaction)
      return password
    }
  }

  // MARK: Return

  /// The end of a lease returns the account, unless somebody has returned it before.
  func endCheckOut(_ data: JSONObject) throws {
    guard let checkOut = try? CheckOut(storedFields: data), let username = data[Self.usernameMember]?.stringValue else {
      return
    }
    try takeBack(username, checkOut)
  }

  /// - Returns: warnings.
  @discardableResult
  private func takeBack(_ username: String, _ checkOut: CheckOut) throws -> [String] {
    let id = ManagedAccount.id(username)
    return try exclusively(id) {
      guard try account(id)?.checkOut?.id == checkOut.id else { return [] }
      // The borrower still knows the old password, and Active Directory accepts the previous one for an hour.
      let keepsPrevious = try withSession { session, _ in
        do throws(LDAPError) { return try ActiveDirectory(session) != nil } catch { throw AccountError(error) }
      }
      if keepsPrevious { try rotate(id) }
      return try rotate(id, endsCheckOut: true)
    }
  }

  /// - Parameter isOperator: the caller can return accounts of others.
  func checkIn(_ name: String, _ call: Call, isOperator: Bool) throws -> Reply {
    let set = try requiredSet(name)
    let named = try call[Self.returnedAccounts] ?? []
    var accounts: [(username: String, checkOut: CheckOut)] = []
    for username in named.isEmpty ? set.usernames : named {
      guard set.usernames.contains(username), let account = try account(ManagedAccount.id(username)) else {
        throw EngineError.invalid("not found")
      }
      guard let checkOut = account.checkOut else { continue }
      if !isOperator, !set.anyoneReturns, !checkOut.belongs(to: call.principal) {
        if named.isEmpty { continue }
        throw EngineError.invalid(
          "\"\(username)\" can't be checked in because it wasn't checked out by the caller")
      }
      accounts.append((username, checkOut))
    }
    if named.isEmpty && accounts.count > 1 {
      throw EngineError.invalid(
        "when multiple service accounts are checked out, the \"service_account_names\" to check in must be provided")
    }
    do {
      let warnings = try accounts.flatMap { try takeBack($0.username, $0.checkOut) }
      return .data(["check_ins": .strings(accounts.map(\.username))], warnings: warnings)
    } catch let error as AccountError { throw error.response }
  }
}

extension ManagedAccount {
  /// Whether it can be lent: its password is known, and nobody has it.
  var isAvailable: Bool { checkOut == nil && password != nil && newPassword == nil }
}
