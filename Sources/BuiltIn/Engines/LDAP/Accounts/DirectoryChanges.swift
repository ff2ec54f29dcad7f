internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

extension AccountError {
  init(_ error: LDAPError) {
    switch error.kind {
    case .unreachable, .timeout: self.init(error.description, effect: .unknown, isUnavailable: true)
    // Without a connection or a login, the engine can do nothing until an operator has changed the configuration.
    case .tls, .invalidCredentials, .usage: self.init(error.description, isUnavailable: true)
    case .notFound, .alreadyExists, .missingValue, .tooMany, .refused: self.init(error.description)
    }
    isNameTaken = error.kind == .alreadyExists
  }
}

extension LDAPMount {
  /// Runs `body` in a session of the configured account.
  /// - Throws: `AccountError`. Its effect is `none` if the session did not begin.
  func withSession<R>(isBackground: Bool = false, _ body: (any DirectorySession, LDAPMountConfiguration) throws -> R)
    throws -> R
  {
    do {
      let result = try inSession(isBackground: isBackground, body)
      context.probes.noteSuccess()
      return result
    } catch {
      context.probes.noteFailure()
      throw error
    }
  }

  /// The same for a check, which sends no refused password.
  func withSessionForCheck<R>(_ body: (any DirectorySession, LDAPMountConfiguration) throws -> R) throws -> R {
    if let objection = try bindAccount.objectionToCheck() { throw AccountError(objection, isUnavailable: true) }
    do { return try inSession(isBackground: true, body) } catch {
      context.probes.request()
      throw error
    }
  }

  private func inSession<R>(isBackground: Bool, _ body: (any DirectorySession, LDAPMountConfiguration) throws -> R)
    throws -> R
  {
    guard let configuration = try configuration(), let account = configuration.directory.account else {
      throw Self.notConfigured
    }
    let settings = try configuration.directory.connectionSettings(isBackground: isBackground)
    let session: any DirectorySession
    do throws(LDAPError) {
      session = try connect(settings)
      try bindAccount.bind(session, as: account)
    } catch {
      var error = AccountError(error)
      error.effect = .none
      error.isUnavailable = true
      throw error
    }
    return try body(session, configuration)
  }

  /// The name of the only entry with this username.
  func find(_ username: String, _ session: any DirectorySession, _ configuration: LDAPMountConfiguration) throws
    -> String
  {
    let directory = configuration.directory
    let attribute = directory.userAttribute.isEmpty ? "cn" : directory.userAttribute
    var filter = "(\(attribute)=\(SearchFilter.escape(username)))"
    if !directory.principalDomain.isEmpty {
      let principal = SearchFilter.escape(username + "@" + directory.principalDomain)
      filter = "(|\(filter)(userPrincipalName=\(principal)))"
    }
    let entries: [DirectoryEntry]
    do throws(LDAPError) {
      entries = try session.search(
        DirectorySearch(directory.userBase, .subtree, filter: filter, attribute: attribute, maxEntries: 100))
    } catch {
      var error = AccountError(error)
      error.effect = .none
      throw error
    }
    guard entries.count == 1, let entry = entries.first else {
      throw AccountError("expected one matching entry, but received \(entries.count)")
    }
    return entry.name
  }
}
