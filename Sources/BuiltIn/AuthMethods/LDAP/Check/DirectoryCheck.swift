internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import LoginChecks
internal import Primitives

extension LDAPMethod {
  static let checkRoutes: [Route<LDAPMethod>] = [
    Route(
      CheckRoute.path, outbound: [.update],
      fields: [CheckRoute.username.description.asIdentifier, CheckRoute.addressDescription],
      summary: "Check the connection to the directory, and what it knows about a user",
      help: "Nothing is changed, and nobody is logged in.",
      otherPaths: { engine, call in
        guard let name = try call[CheckRoute.username] else { return [] }
        return ["users/" + (try engine.configuration().isCaseSensitive ? name : name.lowercased())]
      },
      [.update: { engine, call in try engine.check(call) }])
  ]

  private func check(_ call: Call) throws -> Reply {
    let configuration = try configuration()
    let username = try call[CheckRoute.username] ?? ""
    let settings = try configuration.directory.connectionSettings()
    var findings = [
      Finding.address("client address", try CheckRoute.address(call), in: configuration.token.boundCIDRs)
    ]
    var session: (any DirectorySession)?
    findings.append(
      Finding("directory", expected: "a connection to \(configuration.url)") { () throws(LDAPError) in
        session = try connect(settings)
        return "connected"
      })
    if let session { findings += try userFindings(username, directoryLogin(session, configuration), configuration) }
    if findings.contains(where: { $0.result == .failed }) { context.probes.request() }
    return CheckRoute.reply(
      findings, lockoutName: username.isEmpty ? nil : Self.normalized(username), accessor: context.accessor)
  }

  /// Takes the steps of a login that need no password of the user.
  private func userFindings(
    _ username: String, _ login: DirectoryLogin, _ configuration: MethodConfiguration
  ) throws -> [Finding] {
    guard login.searchesBeforeBind else {
      return [Finding("binddn", .skipped, expected: "an account that searches", found: "none: users search themselves")]
    }
    let name = configuration.account?.name ?? "anonymous"
    if let objection = try self.account.objectionToCheck() {
      return [Finding("binddn", .failed, expected: name, found: objection)]
    }
    let account = Finding("binddn", expected: name) {
      () throws(DirectoryLoginError) in
      try login.searchAsAccount()
      return "accepted"
    }
    if account.result == .failed || username.isEmpty { return [account] }

    var entry = ""
    let filter = (try? login.userFilter(username)) ?? configuration.userFilter
    let user = Finding("user", expected: "one entry with \(filter) below \(configuration.userBase)") {
      () throws(DirectoryLoginError) in
      entry = try login.find(try login.userFilter(username))
      return entry
    }
    if user.result == .failed { return [account, user] }
    var found = DirectoryUser(name: username, loginNames: [username], groups: [])
    let groups = Finding("groups", expected: "those below \(configuration.groupBase)") {
      () throws(DirectoryLoginError) in
      found = try login.user(at: entry, typed: username)
      return found.groups.isEmpty ? "none" : found.groups.joined(separator: ", ")
    }
    let policies = try mappedPolicies(of: found, configuration).policies
    return [account, user] + Self.accountState(of: entry, login) + [
      groups,
      Finding(
        "policies", .ok, expected: "of the user and the groups",
        found: (configuration.token.policies + policies).joined(separator: ", ")),
    ]
  }

  /// Only Active Directory has these attributes (MS-ADTS, section 2.2.16).
  private static func accountState(of entry: String, _ login: DirectoryLogin) -> [Finding] {
    func number(_ attribute: String) throws(LDAPError) -> Int64? {
      try login.session.entry(entry, attribute: attribute)?.texts.first.flatMap { Int64($0) }
    }
    var faults: [String] = []
    do throws(LDAPError) {
      guard let stored = try number("userAccountControl") else { return [] }
      let flags = stored | (try number("msDS-User-Account-Control-Computed") ?? 0)
      let names: [(Int64, String)] = [(0x2, "disabled"), (0x10, "locked"), (0x80_0000, "password expired")]
      faults = names.filter { flags & $0.0 != 0 }.map(\.1)
      // In tenths of microseconds since 1601.
      if let end = try number("accountExpires"), end > 0, end / 10_000_000 - 11_644_473_600 <= login.now.seconds {
        faults.append("expired")
      }
    } catch { faults.append(error.description) }
    return [
      Finding(
        "account state", faults.isEmpty, expected: "enabled",
        found: faults.isEmpty ? "enabled" : faults.joined(separator: ", "))
    ]
  }
}
