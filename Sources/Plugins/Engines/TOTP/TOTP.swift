package import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The TOTP engine (RFC 6238). It generates passwords for other services and verifies passwords of users.
package enum TOTP {
  package static let type = EngineType(name: "totp", mountClass: .secret, version: "v1.0.0+builtin.coffer") {
    MountedEngine(TOTPEngine(context: $0))
  }
}

/// A mount with its keys and, for each key, the used passwords.
struct TOTPEngine: Engine {
  static let names: NameForm = .exact

  let context: MountContext
  var storage: StorageView { context.storage }

  static let keys = "key/"
  static let used = "used/"

  static let routes: [Route<TOTPEngine>] = [
    Route(
      "keys/", fields: [Fields.after.description, Fields.limit.description], summary: "List the keys",
      [.list: { engine, call in try engine.list(call) }]),
    Route(
      "keys/{name:any}", fields: [Fields.name.description] + Fields.key, summary: "Create, read and delete a key",
      help: """
        `generate` creates a key and returns it once, as a URL and as a QR code for authenticator apps. \
        Otherwise, `url` or `key` must contain a key from another service. A write replaces an existing key.
        """,
      [
        .read: { engine, call in try engine.read(call) },
        .update: { engine, call in try engine.write(call) },
        .delete: { engine, call in try engine.delete(call) },
      ]),
    Route(
      "code/{name:any}", fields: [Fields.name.description, Fields.code.description],
      summary: "Generate the current password, or verify a password",
      help: "A read returns the current password. A write verifies a password, which is accepted only once.",
      [
        .read: { engine, call in try engine.password(call) },
        .update: { engine, call in try engine.check(call) },
      ]),
  ]

  private func list(_ call: Call) throws -> Reply {
    let after = try call[Fields.after] ?? ""
    let limit = try call[Fields.limit] ?? 0
    return .keys(
      try storage.list(Self.keys, after: after.isEmpty ? nil : after, limit: limit > 0 ? Int(clamping: limit) : .max))
  }

  private func read(_ call: Call) throws -> Reply {
    guard let stored = try storage.get(Self.keys + call.capture("name")) else { return .none }
    return .data(try KeyRecord.decode(stored.bytes).responseData)
  }

  private func write(_ call: Call) throws -> Reply {
    let (uri, reply) = try KeyRequest(call).outcome(random: context.random)
    let name = call.capture("name")
    try storage.transaction { transaction in
      transaction.put(Self.keys + name, uri.record)
      // Used passwords of the previous key do not apply to the new one.
      transaction.delete(Self.used + name)
    }
    return reply
  }

  private func delete(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    try storage.transaction { transaction in
      transaction.delete(Self.keys + name)
      transaction.delete(Self.used + name)
    }
    return .none
  }
}
