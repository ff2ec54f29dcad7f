internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

/// What a mount adds to a user or a group of the directory.
private struct Mapping: Record {
  var policies: [String] = []
  /// Further groups. Only for users.
  var groups: [String] = []

  static let schema: RecordSchema<Mapping> = RecordSchema("a user or group") { mapping in
    mapping.field(\.policies, "policies", "The policies of the tokens.").adjusted(TokenParameters.sanitized).essential()
    mapping.state(\.groups, "groups").essential()
  }
}

/// Users and groups that get policies.
extension LDAPMethod {
  enum Kind: String { case users, groups }

  private static let name = Field.string("name", "The name in the directory.")
  private static let groups = Field.commaStrings("groups", "Groups to which the user belongs in addition.")

  static let mappingRoutes: [Route<LDAPMethod>] = mappings(.users, "user") + mappings(.groups, "group")

  private static func mappings(_ kind: Kind, _ noun: String) -> [Route<LDAPMethod>] {
    let isUser = kind == .users
    return [
      Route(
        RoutePattern(stringLiteral: "\(kind.rawValue)/"), summary: "List the \(noun)s with policies",
        [.list: { engine, _ in try engine.list(kind) }]),
      Route(
        RoutePattern(stringLiteral: "\(kind.rawValue)/{name...}"), names: .lowercased,
        keepsCase: { try $0.configuration().isCaseSensitive }, traits: .replacesObject,
        fields: [name.description] + Mapping.fields + (isUser ? [groups.description] : []),
        summary: "Read, write and delete the policies of a \(noun)", help: "A write replaces all values.",
        [
          .read: { engine, call in
            guard let mapping = try engine.mapping(kind, call.capture(name.name)).get() else { return .none }
            var data = mapping.responseFields
            if isUser { data["groups"] = .string(mapping.groups.joined(separator: ",")) }
            return .data(data)
          },
          .update: { engine, call in
            let place = engine.mapping(kind, call.capture(name.name))
            let stored = try place.replaced()
            var mapping = try Mapping(from: call)
            if isUser { mapping.groups = try engine.groups(call) }
            try call.noteResets(
              among: Mapping.fields + [groups.description], from: stored?.storedFields, to: mapping.storedFields)
            try place.put(mapping)
            return .none
          },
          .delete: { engine, call in
            try engine.mapping(kind, call.capture(name.name)).delete()
            return .none
          },
        ]),
    ]
  }

  private func groups(_ call: Call) throws -> [String] {
    let groups = try call[Self.groups] ?? []
    let isCaseSensitive = try configuration().isCaseSensitive
    return StringSet(groups.map { isCaseSensitive ? $0 : $0.lowercased() }).subtracting([""]).sorted()
  }

  private func list(_ kind: Kind) throws -> Reply {
    .keys(try storage.list(kind.rawValue + "/").map { PercentEncoding.decode($0.utf8) ?? $0 })
  }

  /// Names can contain slashes, but lists show them whole.
  private func mapping(_ kind: Kind, _ name: String) -> StoredRecord<Mapping> {
    StoredRecord(storage, "\(kind.rawValue)/" + PercentEncoding.encode(name, keeping: " @+,=&'()"))
  }

  /// The policies of a user and of all their groups, and these groups: those of the directory and those of `users/`.
  func mappedPolicies(
    of user: DirectoryUser, _ configuration: MethodConfiguration
  ) throws -> (policies: [String], groups: [String]) {
    func stored(_ name: String) -> String { configuration.isCaseSensitive ? name : name.lowercased() }
    let names = configuration.usesUsernameAsAlias ? [user.name] : user.loginNames
    let own = try names.map { stored($0.trimmingWhitespace()) }.distinctItems.compactMap {
      try mapping(.users, $0).get()
    }
    let allGroups = (user.groups + own.flatMap(\.groups)).distinctItems
    var policies = own.flatMap(\.policies)
    for name in StringSet(allGroups.map(stored)).sorted() {
      policies += try mapping(.groups, name).get()?.policies ?? []
    }
    return (policies, allGroups)
  }
}
