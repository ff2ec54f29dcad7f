internal import DirectoryAccess
internal import EngineAPI
internal import JSONText
internal import LDAPClient
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

/// Creates accounts on demand, and deletes them at the end of their leases.
extension LDAPMount {
  /// The members of an account's data. The LDIF has its final values, so that it also works after a change of the role.
  enum Member {
    static let deletion = "deletion_ldif"
    static let rollback = "rollback_ldif"
    /// The entries that the creation adds and that have the new username in their names. Others may have existed
    /// before.
    static let entries = "entries"
  }

  static let dynamicRoleRoutes: [Route<LDAPMount>] = [
    Route("role/", summary: "The names of all roles").listing(\.dynamicRoles),
    Route(
      "role/{name...}", fields: [name.description], summary: "A role: how accounts are created on demand",
      [.list: { mount, call in try mount.list(Folder.dynamicRoles, call) }]
    ).storing(\.dynamicRoles),
    Route(
      "creds/{name...}", traits: .issuesCredentials, outbound: [.read], fields: [name.description],
      summary: "Create an account and return its credentials, with a lease",
      [.read: { mount, call in try mount.createAccount(call) }]),
  ]

  private func createAccount(_ call: Call) throws -> Reply {
    let name = Self.nameInPath(call)
    guard let role = try dynamicRoles[name].get() else { return .none }
    let configuration = try requiredConfiguration()
    let displayName = NewAccount.sanitized(call.principal?.displayName ?? "")
    let account = NewAccount(
      username: try role.username(displayName: displayName, role: name, now: call.now, random: context.random),
      password: try newPassword(configuration), displayName: displayName, role: name, issued: call.now,
      expires: call.now + role.defaultTTL)
    let creation = try ldif(try text(role.creation, account, call.now))
    let data: JSONObject = [
      Self.roleMember: .string(name), Member.deletion: .string(try text(role.deletion, account, call.now)),
      Member.rollback: .string(role.rollback.isEmpty ? "" : try text(role.rollback, account, call.now)),
      Member.entries: .strings(
        creation.changes.filter { $0.isAddition && $0.entry.contains(account.username) }.map(\.entry)),
    ]
    return try creations.create(data, now: call.now, delete: { try undoCreation($0, isBackground: false) }) {
      try withSession { session, _ in
        try Self.checkPasswordAttribute(of: creation, session)
        for (index, change) in creation.changes.enumerated() {
          do throws(LDAPError) { try session.apply(change) } catch {
            var error = AccountError(error)
            if error.effect == .none && index > 0 { error.effect = .partial }
            throw error
          }
        }
      }
      var names: StringSet = []
      var reply = Reply.data([
        "distinguished_names": .strings(creation.changes.map(\.entry).filter { names.insert($0).inserted }),
        "password": .string(account.password.withBytes { String(decoding: $0, as: UTF8.self) }),
        "username": .string(account.username),
      ])
      reply.lease = LeaseRequest(
        kind: LeaseKind.dynamicAccount, internalData: [:], ttl: role.defaultTTL, maxTTL: role.maxTTL, renewable: true)
      return reply
    }
  }

  private static func checkPasswordAttribute(of ldif: LDIF, _ session: any DirectorySession) throws(AccountError) {
    guard ldif.changes.contains(where: \.setsUserPassword) else { return }
    do throws(LDAPError) { if try ActiveDirectory(session)?.logsInWithUserPassword() != false { return } } catch {
      throw AccountError(error.description, isUnavailable: true)
    }
    throw AccountError("Active Directory would store userPassword as readable text: set unicodePwd in creation_ldif")
  }

  private func text(_ template: String, _ account: NewAccount, _ now: Timestamp) throws(EngineError) -> String {
    do throws(LDIFTemplate.Invalid) {
      return try LDIFTemplate.render(template, account, now: now, random: context.random)
    } catch { throw .invalid("the LDIF of the role cannot be filled in: \(error.reason)") }
  }

  private func ldif(_ text: String) throws(EngineError) -> LDIF {
    do throws(LDIF.SyntaxError) { return try LDIF(text) } catch {
      throw .invalid("the LDIF of the role is invalid: \(error.reason)")
    }
  }

  // MARK: Deletion

  func deleteDynamicAccount(_ data: JSONObject) throws {
    let changes = try ldif(data[Member.deletion]?.stringValue ?? "").changes
    try withSession { session, _ in try undo(changes, in: session) }
  }

  /// Removes what a failed creation has left.
  func undoCreation(_ data: JSONObject, isBackground: Bool) throws {
    let rollback = data[Member.rollback]?.stringValue ?? ""
    var changes = try ldif(rollback.isEmpty ? data[Member.deletion]?.stringValue ?? "" : rollback).changes
    // The LDIF may be written for complete accounts only.
    for entry in (data[Member.entries]?.arrayValue ?? []).reversed() {
      if let entry = entry.stringValue { changes.append(LDIF.Change(entry: entry, operation: .delete)) }
    }
    try withSession(isBackground: isBackground) { session, _ in try undo(changes, in: session) }
  }

  /// Makes all changes, also if one fails. An earlier attempt may have made some of them already.
  private func undo(_ changes: [LDIF.Change], in session: any DirectorySession) throws(AccountError) {
    var failure: AccountError?
    for change in changes {
      do throws(LDAPError) { try session.apply(change) } catch {
        if error.kind == .notFound || error.kind == .missingValue { continue }
        failure = failure ?? AccountError(error)
        if error.kind == .unreachable || error.kind == .timeout { break }
      }
    }
    if let failure { throw failure }
  }
}

extension LDIF.Change {
  fileprivate var setsUserPassword: Bool {
    switch operation {
    case .add(let changes), .modify(let changes):
      changes.contains { $0.kind != .delete && $0.attribute.lowercased() == "userpassword" }
    case .delete: false
    }
  }

  fileprivate var isAddition: Bool { if case .add = operation { true } else { false } }
}

extension DirectorySession {
  fileprivate func apply(_ change: LDIF.Change) throws(LDAPError) {
    switch change.operation {
    case .add(let attributes): try add(change.entry, attributes)
    case .modify(let changes): try modify(change.entry, changes)
    case .delete: try delete(change.entry)
    }
  }
}
