internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Finds the namespaces of the old server, and what stands in the way of their copy, before anything is written.
struct CopySurvey {
  struct Found {
    /// Empty, or with a slash at its end.
    let parent: String
    let name: String
    let metadata: JSONObject

    var path: String { parent + name + "/" }
  }

  private static let route: String = "sys/namespaces"
  /// Ends the search on a server that ignores the header, and so gives the same response in every namespace.
  private static let maximumDepth: Int = 64

  private let source: CopiedServer
  /// Each after its parent.
  private(set) var namespaces: [Found] = []
  private var obstacles: [String] = []

  /// - Throws: `CommandFailure` that names all obstacles.
  init(_ source: CopiedServer, log: CopyLog) throws {
    self.source = source
    let names: [String]
    do { names = try source.names(Self.route) } catch let refusal as CopiedServer.Refusal {
      // Servers without namespaces refuse, too.
      log.note("no namespace was copied: \(refusal.description)")
      return
    }
    try visit(names, in: "", depth: 1)
    if !namespaces.isEmpty { try checkMemberships() }
    guard obstacles.isEmpty else {
      throw CommandFailure.remote(
        "Nothing was copied. Change this on the old server first: " + obstacles.joined(separator: "; "))
    }
  }

  private mutating func visit(_ names: [String], in parent: String, depth: Int) throws {
    for name in names.map(\.withoutTrailingSlash) {
      guard depth <= Self.maximumDepth else { throw CommandFailure.remote("The namespaces are nested too deeply") }
      let record = try source.entering(parent).read("\(Self.route)/\(name)")
      let found = Found(parent: parent, name: name, metadata: record?["custom_metadata"]?.objectValue ?? [:])
      let children: [JSONValue]
      do throws(APIError) {
        children = try source.entering(found.path).client.list(Self.route)?.data?["keys"]?.arrayValue ?? []
      } catch {
        guard case .refused(let response) = error else { throw CommandFailure.remote("\(error)") }
        let reason = PlainText.oneLine(response.errors.joined(separator: "; "))
        obstacles.append("the namespace \(found.path) cannot be read (\(reason))")
        continue
      }
      namespaces.append(found)
      try visit(children.compactMap(\.stringValue), in: found.path, depth: depth + 1)
    }
  }

  /// A group can have members from its own namespace and from those above it.
  private mutating func checkMemberships() throws {
    var homes: StringMap<String> = [:]
    var groups: [(home: String, record: JSONObject)] = []
    for path in [""] + namespaces.map(\.path) {
      let server = source.entering(path)
      for id in try server.names("identity/entity/id") { homes[id] = path }
      for id in try server.names("identity/group/id") {
        homes[id] = path
        if let record = try server.read("identity/group/id/" + id) { groups.append((path, record)) }
      }
    }
    for (home, group) in groups {
      let members: [JSONValue] = ["member_entity_ids", "member_group_ids"].flatMap { group[$0]?.arrayValue ?? [] }
      let name = group["name"]?.stringValue ?? ""
      for other in StringSet(members.compactMap { homes[$0.stringValue ?? ""] }).sorted() where !home.hasPrefix(other) {
        obstacles.append("the group \(home)\(name) has members from \(other), which is not above it")
      }
    }
  }
}
