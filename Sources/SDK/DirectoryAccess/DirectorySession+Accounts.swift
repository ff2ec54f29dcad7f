package import LDAPClient
internal import Primitives
package import Rotations
package import SecretMemory

extension DirectorySession {
  /// Reads one attribute of an LDAP entry. Returns nil if the entry does not exist, or may not be read.
  package func entry(_ name: String, attribute: String) throws(LDAPError) -> DirectoryEntry? {
    do throws(LDAPError) { return try search(DirectorySearch(name, .entry, attribute: attribute)).first } catch {
      if error.isWithoutResponse { throw error }
      return nil
    }
  }

  /// Returns the distinguished name of an account's entry, whichever form of name the account logs in with.
  package func entry(of account: DirectoryAccount) throws(LDAPError) -> String {
    if EntryName(account.name) != nil { return account.name }
    guard let entry = try ActiveDirectory(self)?.entry(ofLogin: account.principal ?? account.name) else {
      throw LDAPError(.notFound, "the entry of \(account.name) was not found: write its distinguished name as binddn")
    }
    return entry
  }

  func bind(_ account: DirectoryAccount, password: SecretBytes) throws(LDAPError) {
    do throws(LDAPError) { try bind(account.principal ?? account.name, password: password) } catch {
      // Retry with the bare name, because Active Directory also accepts a display name for a bind.
      guard account.principal != nil, error.kind == .invalidCredentials else { throw error }
      try bind(account.name, password: password)
    }
  }

  /// Verifies a password by binding to the server that has set it, since replicas may not know it yet. The bind ends
  /// the session's previous login.
  package func verify(_ account: DirectoryAccount) -> Verification {
    do throws(LDAPError) { try bind(account, password: account.password) } catch {
      guard error.kind == .invalidCredentials, !error.isAboutAccount else { return .untried(error.description) }
      return error.windowsCode == nil ? .denied(error.description) : .wrong(error.description)
    }
    return .works
  }

  /// Sets the password of an LDAP entry.
  /// - Parameter configured: the configured password schema. It is ignored for Active Directory, which always gets its
  ///   own schema.
  package func setPassword(
    _ password: SecretBytes, of entry: String, _ configured: PasswordSchema, isPhrase: Bool
  ) -> ChangeResult {
    let schema: PasswordSchema
    do throws(LDAPError) { schema = try ActiveDirectory(self) == nil ? configured : .activeDirectory } catch {
      return .unavailable(error.description)
    }
    do throws(LDAPError) { try modify(entry, schema.changes(to: password, isPhrase: isPhrase)) } catch {
      return error.isWithoutResponse ? .unknown(error.description) : .refused(error.description)
    }
    return .accepted
  }
}
