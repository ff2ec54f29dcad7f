internal import EngineAPI
internal import JSONText
internal import Primitives
internal import ServerLogging

extension MountedEngine.BoundRoute {
  /// Whether writes set the limits of a role, a configuration, a token or a SecretID. What clients watch for changes is
  /// a secret.
  fileprivate var storesSettings: Bool {
    let path = pattern.description
    return traits.isDisjoint(with: [.unauthenticated, .rawBody, .external, .pluginFields, .reportsChanges])
      && (operations.contains(.delete) || path.hasPrefix("create")
        || ["config", "/tune", "secret-id"].contains(where: { path.contains($0) }))
  }
}

/// Fields that a route does not know. A misspelt setting is refused, and the others get a warning.
extension Exchange {
  private static let maxNames = 20
  private static let maxLogged = 1000

  func refuseMisspeltFields(_ route: MountedEngine.BoundRoute) throws(EngineError) {
    guard fields.members.contains(where: { !route.fieldNames.contains($0.name) }), route.storesSettings else { return }
    // Clients write back what they have read.
    let read = StringSet(route.fields.compactMap(\.responseName)).subtracting(route.fieldNames)
    let sent = JSONObject(members: fields.members.filter { !read.contains($0.name) })
    try call.refuseMisspelt(sent, among: route.fields.map(\.name))
    // The flag is `-policy`, and a token without `policies` gets all of its creator's.
    for name in sent.names where name.hasSuffix("policy") && !route.fieldNames.contains(name) {
      let plural = String(name.dropLast()) + "ies"
      guard route.fieldNames.contains(plural), fields[plural] == nil, fields[name]?.isNull == false else { continue }
      throw EngineError.invalid("unknown field \"\(name)\": did you mean \"\(plural)\"?").concerning(plural)
    }
  }

  /// - Parameter text: how a name appears.
  func unusedFieldWarnings(as text: (String) -> String = { String(decoding: $0.utf8.prefix(256), as: UTF8.self) })
    -> [String]
  {
    guard !fields.isEmpty, let route, !route.traits.contains(.freeFields), !route.traits.contains(.rawBody) else {
      return []
    }
    var replaced: [String] = []
    var unknown: [String] = []
    let captures = captures
    let known = route.fieldNames
    for field in fields.members {
      if captures[field.name] != nil {
        replaced.append(field.name)
      } else if !known.contains(field.name), !usesAllFields {
        unknown.append(field.name)
      }
    }
    func list(_ names: [String]) -> String {
      "[" + names.sorted().prefix(Self.maxNames).map(text).joined(separator: " ")
        + (names.count > Self.maxNames ? " ...]" : "]")
    }
    var warnings: [String] = []
    if !unknown.isEmpty {
      log(unknown: unknown.sorted().prefix(Self.maxNames).map(Self.plain), of: route)
      warnings.append("Endpoint ignored these unrecognized parameters: " + list(unknown))
    }
    if !replaced.isEmpty {
      warnings.append(
        "Endpoint replaced the value of these parameters with the values captured from the endpoint's path: "
          + list(replaced))
    }
    return warnings
  }

  /// For responses that have no place for warnings. Many clients repeat the path's name in the body, which is not a
  /// loss.
  var unusedFieldHeaders: [(name: String, value: String)] {
    guard operation.isWrite || operation == .patch, let route, !usesAllFields,
      fields.members.contains(where: { !route.fieldNames.contains($0.name) && captures[$0.name] == nil })
    else { return [] }
    return unusedFieldWarnings(as: Self.plain).prefix(1).map { (WireResponse.warningHeader, $0) }
  }

  /// A client may have mixed up a name and its value, so only what looks like the name of a field is repeated.
  private static func plain(_ name: String) -> String {
    let isPlain = name.utf8.allSatisfy { (0x61...0x7A).contains($0) || "_-".utf8.contains($0) }
    return isPlain && (1...48).contains(name.utf8.count) ? name : "?"
  }

  /// Each field of a route is logged once, and only for a caller with a token.
  private func log(unknown names: [String], of route: MountedEngine.BoundRoute) {
    guard operation.isWrite || operation == .patch, cachedToken != nil else { return }
    let entry = [mountPoint, route.pattern.description] + names
    let isNew = state.loggedFields.withLock { $0.count < Self.maxLogged && $0.insert(entry.map(ByteKey.init)).inserted }
    guard isNew else { return }
    node.log.warn(
      "a write had fields that its route does not know",
      [("route", mountPoint + route.pattern.description), ("fields", names.joined(separator: " "))])
  }
}
