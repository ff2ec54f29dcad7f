internal import EngineAPI
internal import JSONText
internal import Primitives

/// Teams and users that get policies.
extension GitHubMethod {
  enum Kind: String { case teams, users }

  private struct Mapping: Record {
    var policies: String = ""

    static let schema: RecordSchema<Mapping> = RecordSchema("a user or team") { mapping in
      mapping.field(\.policies, "value", "The names of the policies, separated by commas.").essential()
    }
  }

  /// The name whose policies everyone gets.
  private static let everyone = "default"
  private static let name = Field.string("key", "The name. Case-insensitive. The policies of \"default\" are for all.")

  static let mappingRoutes: [Route<GitHubMethod>] = mappings(.teams) + mappings(.users)

  private static func mappings(_ kind: Kind) -> [Route<GitHubMethod>] {
    let folder = "map/\(kind.rawValue)/"
    let list: Route<GitHubMethod>.Handler = { engine, _ in .keys(try engine.stored(kind).names()) }
    return [
      Route(
        RoutePattern(stringLiteral: folder), summary: "List the \(kind.rawValue) with policies",
        [.list: list, .read: list]),
      Route(
        RoutePattern(stringLiteral: folder + "{key:any}"), fields: [name.description] + Mapping.fields,
        summary: "Read, write and delete the policies of \(kind.rawValue)",
        [
          .read: { engine, call in
            let key = try mappedName(call)
            guard let value = try engine.stored(kind)[key].get()?.policies else { return .data(JSONText.null) }
            return .data(["key": .string(call.spellings[name.name] ?? key), "value": .string(value)])
          },
          .update: { engine, call in
            try engine.stored(kind)[mappedName(call)].put(Mapping(from: call))
            return .none
          },
          .delete: { engine, call in
            try engine.stored(kind)[mappedName(call)].delete()
            return .none
          },
        ]),
    ]
  }

  /// Names on GitHub can start or end with a hyphen, unlike other names in paths.
  private static func mappedName(_ call: Call) throws(EngineError) -> String {
    let text = call.capture(name.name)
    let isName = text.unicodeScalars.allSatisfy {
      $0.isASCII && $0.properties.isAlphabetic || ("0"..."9").contains($0) || "-_.".unicodeScalars.contains($0)
    }
    guard isName else { throw .unsupportedPath }
    return text
  }

  /// The names are in lower case.
  private func stored(_ kind: Kind) -> StoredCollection<Mapping> { StoredCollection(storage, "map/\(kind.rawValue)/") }

  func mappedPolicies(_ kind: Kind, _ names: [String]) throws -> [String] {
    try StringSet([Self.everyone] + names.map { $0.lowercased() }).sorted().flatMap { name in
      (try stored(kind)[name].get()?.policies ?? "").split(separator: ",").map { $0.trimmingWhitespace() }
    }
  }
}
