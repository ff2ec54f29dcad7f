internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import Primitives
internal import SecretMemory

/// A user that the directory has authenticated.
struct DirectoryUser: Equatable {
  /// The name as the directory writes it. All spellings that the directory accepts lead to this one.
  var name: String
  /// The typed name, and the usual ones with which the user could have logged in instead.
  var loginNames: [String]
  /// The names of the groups as the directory writes them.
  var groups: [String]
}

/// Why the directory did not authenticate a user.
enum DirectoryLoginError: Error, CustomStringConvertible {
  /// The user is unknown or ambiguous, or the password is wrong.
  case refused
  /// Active Directory names another reason than the password.
  case barred(LDAPError)
  /// The directory refuses the account that searches.
  case accountRefused
  /// The entry below which all users are does not exist.
  case noUserBase
  /// The user's entry lacks the attribute with the name.
  case nameless
  case failed(LDAPError)

  /// For operators. Users get less to know.
  var description: String {
    switch self {
    case .refused: "no entry, or several"
    case .accountRefused:
      "the directory refuses the name or password of binddn; after a repair there, write bindpass again"
    case .noUserBase: "the entry of userdn is not found"
    case .nameless: "the entry lacks the attribute userattr"
    case .failed(let error), .barred(let error): error.description
    }
  }
}

/// Authenticates one user in one session.
struct DirectoryLogin {
  let configuration: LDAPConfiguration
  let session: any DirectorySession
  /// Authenticates the session as the account that searches.
  let bindAccount: (DirectoryAccount) throws(LDAPError) -> Void
  let now: Timestamp
  let random: RandomSource

  private static let noPassword = SecretBytes(copying: [])
  private static let principalAttribute = "userPrincipalName"

  var searchesBeforeBind: Bool { configuration.account != nil || configuration.searchesAnonymously }

  func authenticate(_ username: String, _ password: SecretBytes) throws(DirectoryLoginError) -> DirectoryUser {
    let entry: String
    if searchesBeforeBind {
      try searchAsAccount()
      entry = try find(userFilter(username))
      try bind(entry, password)
      // The user may not have the right to search.
      if configuration.account != nil { try searchAsAccount() }
    } else if !configuration.principalDomain.isEmpty {
      try bind(principal(username), password)
      entry = try find(principalFilter(username))
    } else {
      let name = configuration.userAttribute + "=" + EntryName.escape(username)
      entry = configuration.userBase.isEmpty ? name : name + "," + configuration.userBase
      try bind(entry, password)
    }
    return try user(at: entry, typed: username)
  }

  /// A policy can restrict others, so users must not get rid of one by the way they type their name.
  func user(at entry: String, typed username: String) throws(DirectoryLoginError) -> DirectoryUser {
    let name = try search(DirectorySearch(entry, .entry, attribute: attribute(configuration.userAttribute)))
      .first?.texts.first
    guard let name, !name.isEmpty else { throw .nameless }
    let names = try otherNames(at: entry, stored: name, typed: username) + [username]
    return DirectoryUser(name: name, loginNames: names, groups: try groups(of: entry, names))
  }

  // MARK: User

  func searchAsAccount() throws(DirectoryLoginError) {
    do throws(LDAPError) {
      if let account = configuration.account {
        try bindAccount(account)
      } else {
        try session.bind("", password: Self.noPassword)
      }
    } catch { throw error.kind == .invalidCredentials ? .accountRefused : .failed(error) }
  }

  private func bind(_ name: String, _ password: SecretBytes) throws(DirectoryLoginError) {
    // With an empty password, the directory would not check anything (RFC 4513, section 5.1.2).
    if name.isEmpty || password.count == 0 { throw .refused }
    do throws(LDAPError) { try session.bind(name, password: password) } catch {
      if error.kind == .invalidCredentials, error.isAboutAccount { throw .barred(error) }
      throw error.kind == .invalidCredentials || error.kind == .notFound ? .refused : .failed(error)
    }
  }

  /// The name of the only entry that matches.
  func find(_ filter: String) throws(DirectoryLoginError) -> String {
    let search = DirectorySearch(
      configuration.userBase, .subtree, filter: filter, attribute: attribute(configuration.userAttribute),
      maxEntries: 2)
    let entries: [DirectoryEntry]
    do throws(LDAPError) { entries = try session.search(search) } catch {
      throw error.kind == .notFound ? .noUserBase : error.kind == .tooMany ? .refused : .failed(error)
    }
    guard entries.count == 1, let entry = entries.first else { throw .refused }
    return entry.name
  }

  /// Users can often edit their own entry, so a name counts only if a login with it would lead there.
  private func otherNames(at entry: String, stored: String, typed: String) throws(DirectoryLoginError) -> [String] {
    let plain = LDAPMethod.normalized(typed)
    guard searchesBeforeBind || !configuration.principalDomain.isEmpty else {
      // The directory has compared the typed name with `userattr` itself.
      return LDAPMethod.normalized(stored) == plain ? [stored] : []
    }
    var names: [String] = []
    for name in [stored, configuration.isCaseSensitive ? typed : plain].distinctItems where name != typed {
      do throws(DirectoryLoginError) {
        if try find(searchesBeforeBind ? userFilter(name) : principalFilter(name)) == entry { names.append(name) }
      } catch {
        guard case .refused = error else { throw error }
      }
    }
    return names
  }

  func userFilter(_ username: String) throws(DirectoryLoginError) -> String {
    let template = configuration.userFilter.isEmpty ? LDAPConfiguration.defaultUserFilter : configuration.userFilter
    let hasDomain = !configuration.principalDomain.isEmpty
    return try render(
      template,
      [
        "UserAttr": hasDomain ? Self.principalAttribute : attribute(configuration.userAttribute),
        "Username": hasDomain ? principal(username) : username,
      ])
  }

  private func principal(_ username: String) -> String { username + "@" + configuration.principalDomain }

  private func principalFilter(_ username: String) -> String {
    let byPrincipal = "(\(Self.principalAttribute)=\(SearchFilter.escape(principal(username))))"
    guard configuration.acceptsAccountNames else { return byPrincipal }
    return "(|\(byPrincipal)(sAMAccountName=\(SearchFilter.escape(username))))"
  }

  // MARK: Groups

  private func groups(of entry: String, _ usernames: [String]) throws(DirectoryLoginError) -> [String] {
    if !configuration.usesTokenGroups && configuration.groupBase.isEmpty { return [] }
    if configuration.searchesGroupsAnonymously {
      do throws(LDAPError) { try session.bind("", password: Self.noPassword) } catch { throw .failed(error) }
    }
    let entries = configuration.usesTokenGroups ? try tokenGroups(of: entry) : try foundGroups(of: entry, usernames)
    let names = GroupNames(isOld: configuration.usesOldGroupNames)
    return entries.flatMap(names.names).distinctItems
  }

  private func foundGroups(of entry: String, _ usernames: [String]) throws(DirectoryLoginError) -> [DirectoryEntry] {
    let filters = try usernames.map { (name: String) throws(DirectoryLoginError) in
      try render(configuration.effectiveGroupFilter, ["UserDN": entry, "Username": name])
    }
    var entries: [DirectoryEntry] = []
    for filter in filters.withoutDuplicates() {
      entries += try search(
        DirectorySearch(
          configuration.groupBase, .subtree, filter: filter, attribute: attribute(configuration.groupAttribute)))
    }
    return entries
  }

  /// Active Directory computes this attribute. It includes groups of groups.
  private func tokenGroups(of entry: String) throws(DirectoryLoginError) -> [DirectoryEntry] {
    let identifiers = try search(DirectorySearch(entry, .entry, attribute: "tokenGroups")).first?.values ?? []
    var entries: [DirectoryEntry] = []
    for identifier in identifiers.compactMap(SecurityIdentifier.text) {
      // Groups of other domains are not in this directory.
      let found = try? session.search(
        DirectorySearch("<SID=\(identifier)>", .entry, attribute: attribute(configuration.groupAttribute)))
      entries += found ?? []
    }
    return entries
  }

  // MARK: Searching

  /// Nothing is found below an entry that does not exist.
  private func search(_ search: DirectorySearch) throws(DirectoryLoginError) -> [DirectoryEntry] {
    do throws(LDAPError) { return try session.search(search) } catch {
      if error.kind == .notFound { return [] }
      throw .failed(error)
    }
  }

  private func render(_ template: String, _ values: StringMap<String>) throws(DirectoryLoginError) -> String {
    do throws(LDAPError) { return try FilterTemplate.render(template, values, now: now, random: random) } catch {
      throw .failed(error)
    }
  }

  /// An empty attribute in the configuration means the default.
  private func attribute(_ name: String) -> String { name.isEmpty ? "cn" : name }
}
