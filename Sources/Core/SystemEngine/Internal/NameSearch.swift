internal import EngineAPI
internal import JSONText
internal import Primitives

private enum Fields {
  static let query = Field.string(
    "query", "Up to 16 parts of the secret's path, separated by spaces, in any order and letter case.", required: true)
  static let path = Field.string("path", "The folder to search. All mounts with static secrets by default.")
  static let limit = Field.int("limit", "The maximum number of results (100).")
  static let fields: Field<Bool> = .bool(
    "fields", "Also search the names of the fields of up to 10,000 secrets that the caller may read.")
}

extension SystemEngine {
  static let nameSearchRoutes: [Route<SystemEngine>] = [
    Route(
      "internal/ui/search", traits: [.optionalToken, .keepsConfiguration],
      fields: [Fields.query.description, Fields.path.description, Fields.limit.description, Fields.fields.description],
      summary: "Find secrets by a part of their path, in the folders that the caller may list",
      help: """
        It needs a token, but no policy of its own, and is one audit entry. It stops after 2 seconds, and \
        `complete` is false if there may be more results. A secret has up to 10 matching names in `fields`.
        """,
      [.update: { try searchNames($1) }])
  ]

  private static let maximumResults = 1000
  private static let searchTime = TimeSpan.seconds(2)

  private static func searchNames(_ call: Call) throws -> Reply {
    let reader = try SecretFolderReader(for: call)
    guard let words = SearchWords(try call[Fields.query] ?? "") else {
      throw EngineError.invalid("missing query")
    }
    let limit = min(Int(clamping: try call[Fields.limit] ?? 100), maximumResults)
    guard limit > 0 else { throw EngineError.invalid("limit must be positive") }
    let start = try SecretFolder.normalized(try call[Fields.path] ?? "")
    let includesFields = try call[Fields.fields] ?? false

    var search = NameSearch(
      words: words, limit: limit, includesFields: includesFields, reader: reader, deadline: Deadline(after: searchTime))
    let isComplete = try search.run(from: reader.folders(at: start))
    var data: JSONObject = ["keys": .strings(search.results), "complete": .bool(isComplete)]
    if includesFields { data["fields"] = .object(JSONObject(search.fields)) }
    return .data(data)
  }
}

/// The words of a query, in lower case.
private struct SearchWords {
  private static let maximumCount: Int = 16

  private let words: [String]

  init?(_ query: String) {
    words = query.lowercased().utf8.split(separator: UInt8(ascii: " "), maxSplits: Self.maximumCount - 1)
      .map { String(Substring($0)) }
    if words.isEmpty { return nil }
  }

  /// Whether the two texts together contain all words. One word must end in the name, so that a folder's name does not
  /// find everything below the folder.
  /// - Parameter parent: in lower case.
  func match(_ name: String, below parent: String) -> Bool {
    let name = name.lowercased()
    let path: String = parent + name
    return words.allSatisfy { path.contains($0) }
      && words.contains { (String(decoding: parent.utf8.suffix($0.utf8.count - 1), as: UTF8.self) + name).contains($0) }
  }
}

/// Searches folder by folder, the highest ones first. Fields come last, because reading secrets takes longer.
private struct NameSearch {
  private static let maximumReads: Int = 10_000
  private static let maximumFieldsPerSecret: Int = 10
  /// A longer name is probably a value in the wrong place.
  private static let maximumFieldBytes: Int = 256

  let words: SearchWords
  let limit: Int
  let includesFields: Bool
  let reader: SecretFolderReader
  let deadline: Deadline
  var results: [String] = []
  /// The matching names of fields, for the results that have any.
  var fields: [(String, JSONValue)] = []
  /// The secrets whose fields are to be searched, and one more if there are too many.
  var readable: [(folder: SecretFolder, name: String, isResult: Bool)] = []

  /// - Returns: false if there can be more results.
  mutating func run(from start: [SecretFolder]) throws -> Bool {
    guard try searchPaths(from: start) else { return false }
    return try searchFields()
  }

  private mutating func searchPaths(from start: [SecretFolder]) throws -> Bool {
    var folders = start
    var next = 0
    while next < folders.count {
      let folder = folders[next]
      next += 1
      let parent = folder.path.lowercased()
      var after = ""
      while true {
        if deadline.hasPassed { return false }
        let names = try reader.names(in: folder, after: after)
        for name in names {
          let isResult = words.match(name, below: parent)
          if isResult {
            guard results.count < limit else { return false }
            results.append(folder.path + name)
          }
          if name.hasSuffix("/") {
            folders.append(folder.folder(name))
          } else if includesFields, readable.count <= Self.maximumReads, reader.mayRead(name, in: folder) {
            readable.append((folder, name, isResult))
          }
        }
        guard names.count == SecretFolderReader.pageSize, let last = names.last else { break }
        after = last
      }
    }
    return true
  }

  private mutating func searchFields() throws -> Bool {
    for (folder, name, isResult) in readable.prefix(Self.maximumReads) {
      if deadline.hasPassed { return false }
      let path = folder.path + name
      let parent = path.lowercased() + " "
      let found = try reader.fieldNames(of: name, in: folder).filter {
        $0.utf8.count <= Self.maximumFieldBytes && words.match($0, below: parent)
      }
      if found.isEmpty { continue }
      if !isResult {
        guard results.count < limit else { return false }
        results.append(path)
      }
      fields.append((path, .strings(Array(found.prefix(Self.maximumFieldsPerSecret)))))
    }
    return readable.count <= Self.maximumReads
  }
}
