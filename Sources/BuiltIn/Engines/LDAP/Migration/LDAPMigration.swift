internal import EngineAPI
package import JSONText
package import Primitives
internal import SecretMemory
package import VaultRecords

extension LDAPSecrets {
  /// The ID of each check-out that a Vault has made. Those of this engine are UUIDs.
  private static let checkOutID = "vault"

  /// Converts the static roles and the library of a Vault's mount. The directory is not called: accounts keep their
  /// passwords, their borrowers and the time of their next rotation.
  package static func migrateAccounts(_ folder: VaultFolder, into converted: ConvertedData) throws {
    var ids: StringSet = []
    // Vault distinguishes spellings of a name that are one account in the directory.
    func store(_ account: ManagedAccount, of path: String) throws -> Bool {
      guard ids.insert(account.id).inserted else {
        converted.note("the account \(account.username) of \(path) was left out: another role or set manages it")
        return false
      }
      try converted.put(account.key, account.encoded)
      return true
    }
    try folder.folder("static-role/").forEachObject { name, record in
      guard let account = ManagedAccount(vault: record["static_account"] ?? .null, role: name) else {
        return converted.note("static-role/\(name) was left out: it needs a username and a rotation_period")
      }
      guard try store(account, of: "static-role/" + name) else { return }
      try converted.put(LDAPMount.Folder.staticRoles + name, Array(account.id.utf8))
      converted.count("static LDAP roles")
    }
    try folder.folder("library/").forEachObject { name, record in
      var set = LibrarySet()
      set.ttl = record["ttl"]?.vaultSpan ?? .zero
      set.maxTTL = record["max_ttl"]?.vaultSpan ?? .zero
      set.anyoneReturns = record["disable_check_in_enforcement"] == true
      for username in record["service_account_names"]?.strings ?? [] {
        let account = try libraryAccount(username, of: name, folder)
        guard try store(account, of: "library/" + name) else { continue }
        set.usernames.append(username)
        if account.checkOut?.entityID.isEmpty == true, !set.anyoneReturns {
          converted.note(
            "a token without an entity has borrowed \(username), and cannot check it in: revoke its lease instead")
        }
      }
      try converted.put(LDAPMount.Folder.library + name, set.encoded)
      converted.count("sets of LDAP accounts")
    }
  }

  private static func libraryAccount(_ username: String, of set: String, _ folder: VaultFolder) throws -> ManagedAccount
  {
    var account = ManagedAccount(username: username, librarySet: set)
    account.password = ManagedAccount.password(try folder.jsonValue("password/" + username))
    if let state = try folder.json("checkout/" + username), state["is_available"] != true {
      account.checkOut = CheckOut(id: checkOutID, entityID: state["borrower_entity_id"]?.stringValue ?? "")
    }
    return account
  }

  /// The kind and the data of a lease for an account that Vault has created or lent. Nil if the LDIF that deletes the
  /// account cannot be filled in.
  package static func lease(vault data: JSONObject, random: RandomSource) -> (kind: String, data: JSONObject)? {
    if let username = data["service_account_name"]?.stringValue {
      let checkOut = CheckOut(id: checkOutID, entityID: "")
      let set = data["set_name"]?.stringValue ?? ""
      return (LDAPMount.LeaseKind.checkOut, LDAPMount.leaseData(of: checkOut, username: username, set: set))
    }
    let values = data["template_data"]
    func text(_ name: String) -> String { values?[name]?.stringValue ?? "" }
    func time(_ name: String) -> Timestamp { Timestamp(seconds: values?[name]?.int64Value ?? 0) }
    let account = NewAccount(
      username: text("Username"), password: SecretBytes(copying: text("Password").utf8),
      displayName: text("DisplayName"), role: text("RoleName"), issued: time("IssueTimeSeconds"),
      expires: time("ExpirationTimeSeconds"))
    guard !account.username.isEmpty, let template = data["deletion_ldif"]?.stringValue,
      let deletion = try? LDIFTemplate.render(template, account, now: account.issued, random: random)
    else { return nil }
    return (
      LDAPMount.LeaseKind.dynamicAccount,
      [LDAPMount.roleMember: data["name"] ?? "", LDAPMount.Member.deletion: .string(deletion)]
    )
  }
}

extension ManagedAccount {
  fileprivate init?(vault record: JSONValue, role: String) {
    let period = record["rotation_period"]?.vaultSpan ?? .zero
    guard let username = record["username"]?.stringValue, period > .zero else { return nil }
    self.init(username: username, staticRole: role)
    entry = record["dn"]?.stringValue ?? ""
    password = Self.password(record["password"])
    previousPassword = Self.password(record["last_password"])
    lastRotation = record["last_vault_rotation"]?.vaultTime
    self.period = period
    due = record["next_vault_rotation"]?.vaultTime ?? (lastRotation ?? Timestamp(seconds: 0)) + period
  }

  fileprivate static func password(_ value: JSONValue?) -> SecretBytes? {
    guard let text = value?.stringValue, !text.isEmpty else { return nil }
    return SecretBytes(copying: text.utf8)
  }
}
