internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let path: Field<String> = .string("path", "The folder, with its mount.", required: true)
  /// `Field.strings` would trim the names, and so ask for other secrets.
  static let names: Field<[String]> = Field(
    "names", kind: .strings, help: "The names of at most 1000 secrets in the folder."
  ) { (raw) throws(FieldMismatch) in
    guard let items = raw.arrayValue else { return try Coercion.strings(raw, splitting: false) }
    return try items.map { (item) throws(FieldMismatch) in try Coercion.string(item) }
  }
  static let allAuthors: Field<Bool> = .bool("all_authors", "False names only the author of the current version.")
}

extension SystemEngine {
  static let secretSummaryRoutes: [Route<SystemEngine>] = [
    Route(
      "internal/ui/secret-summaries", traits: [.optionalToken, .keepsConfiguration],
      fields: [Fields.path.description, Fields.names.description, Fields.allAuthors.description],
      summary: "The current version, its time and author, and the owner of secrets whose metadata the caller may read",
      help: """
        It needs a token, but no policy of its own, and is one audit entry. The summaries are in `key_info`, where \
        authors has the person who wrote each version.
        """,
      [.update: { try summarizeSecrets($1) }])
  ]

  private static func summarizeSecrets(_ call: Call) throws -> Reply {
    let reader = try SecretFolderReader(for: call)
    let path = try SecretFolder.normalized(try call[Fields.path] ?? "")
    guard !path.isEmpty else { throw EngineError.invalid("missing path") }
    let names = try call[Fields.names] ?? []
    guard names.count <= SecretFolderReader.pageSize else {
      throw EngineError.invalid("at most \(SecretFolderReader.pageSize) names are allowed")
    }
    // The engine could take another spelling for the name of a secret that the policies hide.
    guard !names.contains(where: { ["", ".", ".."].contains($0) || $0.contains("/") }) else {
      throw EngineError.invalid("a name cannot be empty, . or .., or contain a slash")
    }
    let namesAllAuthors = try call[Fields.allAuthors] ?? true
    let people = try call.namespace.identity
    var summaries: [(String, JSONValue)] = []
    for folder in reader.folders(at: path) where folder.path == path {
      let filter = try call.origin.nameFilter(.list, folder.apiPath("metadata/"))
      for name in StringSet(names).sorted() where try filter?.shows(name) != false {
        if let metadata = try reader.metadata(of: name, in: folder) {
          summaries.append((name, secretSummary(metadata, people: people, namesAllAuthors: namesAllAuthors)))
        }
      }
    }
    return .data(["key_info": .object(JSONObject(summaries))])
  }

  private static func secretSummary(_ metadata: JSONObject, people: IdentityStore, namesAllAuthors: Bool) -> JSONValue {
    let number = metadata["current_version"]?.int64Value ?? 0
    let version = metadata["versions"]?[String(number)]
    var summary: JSONObject = ["version": .int(number)]
    for name in ["created_time", "deletion_time", "destroyed"] { summary[name] = version?[name] }
    summary["created_by"] = version?["created_by"]?["actor"]
    summary["owner"] = metadata["custom_metadata"]?["owner"]
    var authors: JSONObject = [:]
    for version in metadata["versions"]?.objectValue?.members ?? []
    where namesAllAuthors || version.name == String(number) {
      let name = people.personName(of: version.value["created_by"]?["entity_id"]?.stringValue ?? "")
      if !name.isEmpty { authors[version.name] = .string(name) }
    }
    summary["authors"] = .object(authors)
    return .object(summary)
  }
}
