internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// Teams and users that get policies.
extension GitHubMethod {
  enum Kind: String {
    case teams, users

    /// - Parameter name: in lower case.
    func key(_ name: String) -> String { "map/\(rawValue)/\(name)" }
  }

  /// The name whose policies everyone gets.
  private static let everyone = "default"
  private static let name = Field.string("key", "The name. Case-insensitive. The policies of \"default\" are for all.")
  private static let value = Field.string("value", "The names of the policies, separated by commas.")

  static let mappingRoutes: [Route<GitHubMethod>] = mappings(.teams) + mappings(.users)

  private static func mappings(_ kind: Kind) -> [Route<GitHubMethod>] {
    let folder = "map/\(kind.rawValue)/"
    let list: Route<GitHubMethod>.Handler = { engine, _ in .keys(try engine.storage.list(folder)) }
    return [
      Route(
        RoutePattern(stringLiteral: folder), summary: "List the \(kind.rawValue) with policies",
        [.list: list, .read: list]),
      Route(
        RoutePattern(stringLiteral: folder + "{key:any}"), fields: [name.description, value.description],
        summary: "Read, write and delete the policies of \(kind.rawValue)",
        [
          .read: { engine, call in
            let key = try mappedName(call)
            guard let value = try engine.value(kind, key) else { return .data(JSONText.null) }
            return .data(["key": .string(call.spellings[name.name] ?? key), "value": .string(value)])
          },
          .update: { engine, call in
            let text = try call[value] ?? ""
            let record: JSONObject = ["value": .string(text)]
            try engine.storage.put(kind.key(try mappedName(call)), JSONText(record).bytes)
            return .none
          },
          .delete: { engine, call in
            try engine.storage.delete(kind.key(try mappedName(call)))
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

  private func value(_ kind: Kind, _ name: String) throws -> String? {
    guard let stored = try storage.get(kind.key(name)) else { return nil }
    guard let value = (try? JSONParser.parse(stored.bytes, limits: .unlimited))?["value"]?.stringValue else {
      throw StoreError.damaged("the policies of a user or team cannot be read: write them again or restore a snapshot")
    }
    return value
  }

  func mappedPolicies(_ kind: Kind, _ names: [String]) throws -> [String] {
    try StringSet([Self.everyone] + names.map { $0.lowercased() }).sorted().flatMap { name in
      (try value(kind, name) ?? "").split(separator: ",").map { $0.trimmingWhitespace() }
    }
  }
}
