internal import Client
internal import CommandFramework
internal import Commands
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

/// Asks the server who has access to an application's secrets, and what its logins get. Files cannot tell that: they
/// know no tokens, and nothing that was written past them.
struct ApplicationAccess {
  private(set) var paragraphs: [String] = []
  /// What the server has not examined, or has not told.
  private(set) var gaps: [String] = []
  private let client: APIClient

  init(_ name: String, in declared: DeclaredConfiguration, _ client: APIClient) throws(APIError) {
    self.client = client
    do throws(APIError) {
      for path in declared.credentialPaths(of: name) {
        try ask("Who has access to \(path)", about: path, "sys/policies/who-can", [("path", path)], HolderText.access)
      }
      for path in declared.folderPaths(of: name) {
        try ask("Who has access below \(path)", about: path, "sys/policies/map", [("path", path)], HolderText.ways)
      }
      for role in declared.objects where role.app == name && role.path.hasPrefix("auth/") {
        let path = "sys/policies/roles/" + role.path.lowercasingLastSegment
        try ask(
          "What logins with \(role.path) get", about: role.path, path, [("sources", "true")], HolderText.roleSources)
      }
    } catch {
      if case .shown = error { throw error }
      let reason = error.status == 403 ? "that needs read and sudo on sys/policies/*" : error.summary
      gaps.append("The server did not tell who has access: \(PlainText.oneLine(reason)).")
    }
  }

  private mutating func ask(
    _ title: String, about subject: String, _ path: String, _ query: [(name: String, value: String)],
    _ text: (JSONObject) -> [String]
  ) throws(APIError) {
    var data: JSONObject?
    do throws(APIError) { data = try client.read(path, query: query)?.data } catch {
      guard error.status == 400, lacksMount(of: subject) else { throw error }
    }
    guard let response = data else {
      paragraphs += [title, "The server does not have this yet."]
      return
    }
    paragraphs += [title] + text(response)
    gaps += response["gaps"]?.arrayValue?.compactMap(\.stringValue) ?? []
  }

  /// The same files can declare the mount. False if the token may not read the mounts.
  private func lacksMount(of path: String) -> Bool {
    let (table, prefix) = path.hasPrefix("auth/") ? ("sys/auth", "auth/") : ("sys/mounts", "")
    guard let mounts = (try? client.read(table))?.data else { return false }
    return !mounts.names.contains { path.hasPrefix(prefix + $0) }
  }
}

extension String {
  /// The server has the names of roles in lower case.
  var lowercasingLastSegment: String {
    let segments = split(separator: "/").map(String.init)
    return (segments.dropLast() + segments.suffix(1).map { $0.lowercased() }).joined(separator: "/")
  }
}
