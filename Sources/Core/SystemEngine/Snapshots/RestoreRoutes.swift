internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let secret: Field<String> = .string("secret", "The Kubernetes Secret, as NAMESPACE/NAME.", required: true)
  static let paths: Field<[String]> = .strings(
    "paths", "What the resource reads with the caller's login, as the root namespace names it.")
  static let values: Field<[String]> = .strings("values", "The names of the values, each as PATH#FIELD.")
  static let since: Field<String> = .string("since", "The time of the snapshot, in RFC 3339. Without it, all count.")
}

/// The routes with which clients learn what a restore would break, and tell the server what they have found after one.
extension SystemEngine {
  private static let maxNames: Int = 500
  private static let maxNameBytes: Int = 512

  static let restoreRoutes: [Route<SystemEngine>] = [
    Route(
      "storage/raft/snapshot-rotations", traits: .preflight, fields: [Fields.since.description],
      summary: "The passwords and keys that were rotated since a snapshot",
      help: """
        A restore brings back their old values, which the other systems no longer accept. It returns the paths in all \
        namespaces: own_logins for those with which a database, LDAP or AWS mount logs in, accounts for static roles \
        and libraries, and unknown where no time is recorded. `snapshot restore` and the web UI show them.
        """,
      [.read: { try rotatedCredentials($1) }]),
    Route(
      "held-secrets/{resource}",
      traits: [.noPolicy, .everyNamespace, .followsCaller, .preflight, .unaudited, .nonBlocking, .keepsConfiguration],
      fields: [Fields.secret.description, Fields.paths.description],
      summary: "The paths of a Kubernetes resource whose Secret the operator holds",
      help: """
        The resource is named by its UID. Every token may ask. A write records the paths that the caller may read, for \
        a minute. A read returns the KV secrets among them that the caller may read, too.
        """,
      [
        .read: { try frozenPaths($1) }, .update: { try reportFrozenSecret($1) },
        .delete: { _, call in
          let (session, state) = try call.active
          if let token = session.token { state.frozenSecrets.release(resource: call.capture("resource"), by: token) }
          return .none
        },
      ]),
    Route(
      "problems/generated-values", traits: .keepsConfiguration, fields: [Fields.values.description],
      summary: "Report values that were generated after a restore",
      help:
        "`config apply` calls it. They are listed as a problem until a day after the restore, or until that is accepted.",
      [.update: { try reportGeneratedValues($1) }]),
  ]

  private static func rotatedCredentials(_ call: Call) throws -> Reply {
    let text = try call[Fields.since] ?? ""
    let since = Timestamp(rfc3339: text)
    guard since != nil || text.isEmpty else { throw EngineError.invalid("since is not a valid time in RFC 3339") }
    let rotated = RotatedCredentials(in: try call.active.state, since: since)
    return .data([
      "own_logins": .strings(rotated.ownLogins.sorted()), "accounts": .strings(rotated.accounts.sorted()),
      "unknown": .strings(rotated.unknown.sorted()),
    ])
  }

  private static func names(_ field: Field<[String]>, _ call: Call) throws -> [String] {
    let names = try call[field] ?? []
    guard names.count <= maxNames, names.allSatisfy({ $0.utf8.count <= maxNameBytes }) else {
      throw EngineError.invalid("\(field.name) can have \(maxNames) entries of \(maxNameBytes) bytes")
    }
    return names
  }

  private static func reportFrozenSecret(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    let secret = try call.required(Fields.secret)
    let resource = call.capture("resource")
    // Any token can send the name, and administrators read it.
    guard secret.utf8.count <= 320, resource.utf8.count <= 64,
      secret.utf8.allSatisfy({ "abcdefghijklmnopqrstuvwxyz0123456789-./".utf8.contains($0) })
    else { throw EngineError.invalid("this is not the name of a Secret and the UID of its resource") }
    guard let token = session.token else { return .none }
    let paths = try names(Fields.paths, call).filter { try state.readablePath($0, for: token) != nil }
    try state.frozenSecrets.report(resource: resource, secret: secret, paths: paths, by: token, now: call.now)
    return .none
  }

  private static func frozenPaths(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    var secrets = JSONObject()
    for path in state.frozenSecrets.paths(ofResource: call.capture("resource"), now: call.now) {
      guard let token = session.token, case .kvSecret(let isVersioned)? = try state.readablePath(path, for: token)
      else {
        continue
      }
      secrets[path] = ["version": .int(isVersioned ? 2 : 1)]
    }
    return .data(["kv_secrets": .object(secrets)])
  }

  private static func reportGeneratedValues(_ call: Call) throws -> Reply {
    let values = try names(Fields.values, call).map { String(decoding: $0.utf8.map { max($0, 0x20) }, as: UTF8.self) }
    let state = try call.active.state
    guard try state.lastRestore.get()?.reportsGeneratedValues(at: call.now) == true else { return .none }
    try state.changeLastRestore { $0.noteGenerated(values) }
    return .none
  }
}
