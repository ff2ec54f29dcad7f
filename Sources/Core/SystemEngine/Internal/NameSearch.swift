internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let query = Field.string("query", "A part of the secret's path, in any letter case.", required: true)
  static let path = Field.string("path", "The folder to search. All mounts with static secrets by default.")
  static let limit = Field.int("limit", "The maximum number of results (100).")
}

extension SystemEngine {
  static let nameSearchRoutes: [Route<SystemEngine>] = [
    Route(
      "internal/ui/search", traits: .optionalToken,
      fields: [Fields.query.description, Fields.path.description, Fields.limit.description],
      summary: "Find secrets by a part of their path, in the folders that the caller may list",
      [.update: { try searchNames($1) }])
  ]

  private static let maximumResults = 1000
  private static let searchTime = TimeSpan.seconds(2)

  private static func searchNames(_ call: Call) throws -> Reply {
    let state = try call.active.state
    let namespace: Namespace = try call.namespace
    guard let token = try call.session.token else { throw EngineError.denied }
    let query = (try call[Fields.query] ?? "").lowercased()
    guard !query.isEmpty else { throw EngineError.invalid("missing query") }
    let limit = min(Int(clamping: try call[Fields.limit] ?? 100), maximumResults)
    guard limit > 0 else { throw EngineError.invalid("limit must be positive") }
    let start = try folderPath(try call[Fields.path] ?? "")

    var search = NameSearch(
      query: query, limit: limit, access: token.isRoot ? nil : try state.acl(for: token),
      deadline: Deadline(after: searchTime))
    for mount in namespace.mounts.all(.secret) where ["kv", "generic"].contains(mount.entry.type) {
      let folder = SecretFolder(mount.entry)
      if start.isEmpty || folder.path.hasPrefix(start) {
        search.add(folder)
      } else if start.hasPrefix(folder.path) {
        search.add(folder.folder(String(start.dropFirst(folder.path.unicodeScalars.count))))
      }
    }
    try search.run { path, after in
      let fields: JSONObject = ["after": .string(after), "limit": .int(NameSearch.pageSize)]
      return try namespace.ask(.list, path, fields, for: call)?["keys"]?.arrayValue?.compactMap(\.stringValue) ?? []
    }
    return .data(["keys": .strings(search.results), "complete": .bool(search.isComplete)])
  }

  /// The engine drops empty segments, so the policies must not see them either.
  private static func folderPath(_ path: String) throws(EngineError) -> String {
    let segments = path.utf8.split(separator: UInt8(ascii: "/")).map { String(Substring($0)) }
    if segments.contains(where: { $0 == "." || $0 == ".." }) { throw .invalid("path cannot contain . or ..") }
    return segments.map { $0 + "/" }.joined()
  }
}

/// A folder of a mount with static secrets.
private struct SecretFolder {
  /// The path as people write it, with a slash at its end.
  let path: String
  /// The path of a request that lists the folder.
  let listPath: String

  init(_ mount: MountEntry) {
    path = mount.requestPath
    listPath = path + (mount.options?["version"] == "2" ? "metadata/" : "")
  }

  private init(path: String, listPath: String) {
    self.path = path
    self.listPath = listPath
  }

  func folder(_ name: String) -> SecretFolder { SecretFolder(path: path + name, listPath: listPath + name) }
}

/// Searches folder by folder, the highest ones first. It finds a path if the query ends in its last name, so that a
/// folder's name does not find everything below the folder.
private struct NameSearch {
  static let pageSize: Int64 = 1000

  let query: String
  let limit: Int
  /// Nil for root, which may list everything.
  let access: CompiledACL?
  let deadline: Deadline
  private(set) var results: [String] = []
  /// False if there can be more results.
  private(set) var isComplete = true
  private var folders: [SecretFolder] = []

  init(query: String, limit: Int, access: CompiledACL?, deadline: Deadline) {
    self.query = query
    self.limit = limit
    self.access = access
    self.deadline = deadline
  }

  mutating func add(_ folder: SecretFolder) { folders.append(folder) }

  /// - Parameter list: returns a page of the names in a folder.
  mutating func run(_ list: (_ path: String, _ after: String) throws -> [String]) throws {
    var next = 0
    while next < folders.count {
      let folder = folders[next]
      next += 1
      let decision = access?.decide(.list, path: folder.listPath, parameters: [:], wrapTTL: nil)
      if decision?.isAllowed == false { continue }
      let parent = String(decoding: folder.path.lowercased().utf8.suffix(query.utf8.count - 1), as: UTF8.self)
      var after = ""
      while true {
        guard !deadline.hasPassed else {
          isComplete = false
          return
        }
        let names = try list(folder.listPath, after)
        for name in names {
          if (parent + name.lowercased()).contains(query) {
            guard results.count < limit else {
              isComplete = false
              return
            }
            results.append(folder.path + name)
          }
          if name.hasSuffix("/") { folders.append(folder.folder(name)) }
        }
        guard names.count == Int(Self.pageSize), let last = names.last else { break }
        after = last
      }
    }
  }
}
