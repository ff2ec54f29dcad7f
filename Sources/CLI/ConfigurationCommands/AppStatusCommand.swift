internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

struct AppStatusCommand: Command {
  let words: [String] = ["app", "status"]
  let synopsis: String = "Show an application's logins, secrets and pods"
  let usage: String = "[NAME] [FOLDER | FILE... | VALUES.yaml...]"
  let details: String = """
    Shows what the application's page in the web UI shows: who can log in, the last login and the last
    refused one, what it can read, its missing values, and its Secrets and pods. Without a name, it
    prints one line for each application.

        $ coffer app status
        $ coffer app status billing

    NAME is that of a login role. With files, it is that of an app block, and all its roles are shown.

    It needs read and sudo on sys/policies/roles/*, sys/policies/map and sys/kubernetes/status, and read
    on sys/config/missing-values. The exit status is 2 if a value is missing, a Secret is not ready, or
    a part is unknown.
    """
  let arity: Arity = .atLeast(0)
  let argumentKinds: [ArgumentKind] = [.word([]), .file]
  let sharedFlags: SharedFlags = [.client, .format]
  var flags: [any AnyFlag] { [ConfigurationFolder.variable] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let name = call.arguments.first.flatMap { ConfigurationFolder.isPath($0) ? nil : $0 }
    let paths = Array(call.arguments.dropFirst(name == nil ? 0 : 1))
    let client = try call.client()
    var roles: [(namespace: String, path: String)] = []
    var gaps: [String] = []
    if paths.isEmpty {
      (roles, gaps) = try listedRoles(named: name, call, client)
    } else {
      roles = try declaredRoles(of: name, in: try ConfigurationFolder.read(call, paths))
    }
    var reader = ApplicationStatusReader(client, isDetailed: name != nil)
    let all = try call.attempt("Error reading the applications") { () throws(APIError) in
      try roles.map { (role) throws(APIError) in try reader.status(ofRole: role.path, in: role.namespace) }
    }
    if !output.isTable {
      output.structured(.array(all.map(\.json)))
    } else if name != nil {
      output.line(all.flatMap(\.paragraphs).joined(separator: "\n\n"))
    } else {
      output.line(
        all.isEmpty ? "There are no applications." : Table.text(header: ApplicationStatus.header, rows: all.map(\.row)))
    }
    gaps = (gaps + reader.gaps).withoutDuplicates().map(PlainText.oneLine)
    guard gaps.isEmpty else { throw .remote((["The answer is incomplete."] + gaps).joined(separator: " ")) }
    if all.contains(where: \.needsAttention) { throw CommandFailure(status: 2) }
  }

  private func listedRoles(named name: String?, _ call: Invocation, _ client: APIClient) throws(CommandFailure)
    -> (roles: [(namespace: String, path: String)], gaps: [String])
  {
    let list = try call.attempt("Error listing the roles") { () throws(APIError) in
      try client.list(ApplicationStatusReader.rolesPath)?.data
    }
    let all = (list?["roles"]?.arrayValue ?? []).filter { $0["hidden"] != true && $0["used_by"] != "people" }
    let chosen = all.filter { name == nil || $0["name"]?.stringValue == name?.lowercased() }
    if let name, chosen.isEmpty {
      let known = Removal.list(all.map { $0["name"].cell }.withoutDuplicates().sorted())
      throw .remote("No login role is named \(PlainText.quoted(name)). There are: \(all.isEmpty ? "none" : known)")
    }
    return (chosen.map { ("", $0["path"].cell) }, (list?["gaps"]?.arrayValue ?? []).map(\.cell))
  }

  private func declaredRoles(of name: String?, in declared: DeclaredConfiguration) throws(CommandFailure)
    -> [(namespace: String, path: String)]
  {
    var objects = declared.tree.flatMap(\.objects).filter { !$0.app.isEmpty && $0.kind.isLoginRole }
    if let name {
      guard let (app, part) = declared.application(at: name) else { throw declared.unknownApplication(name) }
      objects = objects.filter { $0.app == app.name && $0.namespace == part.namespace }
      if objects.isEmpty { throw .local("The application \"\(name)\" has no login role. Use \"coffer app explain\"") }
    }
    return objects.map { ($0.namespace, $0.path.lowercasingLastSegment) }
  }
}
