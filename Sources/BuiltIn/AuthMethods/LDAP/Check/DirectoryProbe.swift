internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import Primitives

extension LDAPMethod: ProbedEngine {
  func permitOneLogin(to system: String) throws { try account.permitOneBind() }

  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    guard try storage.get(MethodConfiguration.key) != nil else { return .unused }
    if let objection = try account.objectionToCheck() { return .fails(objection) }
    let configuration = try configuration()
    do {
      let session = try connect(configuration.directory.connectionSettings(isBackground: true))
      let login = directoryLogin(session, configuration)
      guard login.searchesBeforeBind else { return .works }
      try login.searchAsAccount()
      // Without these entries, each user seems to be unknown, or in no group.
      let directory = configuration.directory
      let needsGroups =
        try !directory.usesTokenGroups && !directory.searchesGroupsAnonymously
        && !storage.list(Kind.groups.rawValue + "/", limit: 1).isEmpty
      for (field, base) in [("userdn", directory.userBase), ("groupdn", needsGroups ? directory.groupBase : "")]
      where !base.isEmpty {
        do throws(LDAPError) { _ = try session.search(DirectorySearch(base, .entry, attribute: "objectClass")) } catch {
          return .fails(error.kind == .notFound ? "binddn does not find the entry of \(field)" : error.description)
        }
      }
      return .works
    } catch let error as DirectoryLoginError {
      return .fails(try account.objectionToCheck() ?? error.description)
    } catch let error as LDAPError {
      return .fails(error.description)
    } catch let error as EngineError { return .fails(error.description) }
  }
}
