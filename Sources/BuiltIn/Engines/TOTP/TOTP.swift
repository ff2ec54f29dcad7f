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
  var keys: StoredCollection<TOTPKeyRecord> { StoredCollection(storage, "key/") }

  static let used = "used/"
  static let code: Field<String> = .string("code", "The password to check.", secret: true)
  private static let name: FieldDescription = .name("The key's name.")

  static let routes: [Route<TOTPEngine>] = [
    Route("keys/", summary: "List the keys").listing(\.keys, paged: true),
    Route(
      "keys/{name:any}", traits: [.changesData, .pureReads], fields: [name] + KeyRequest.fields,
      summary: "Create, read and delete a key",
      help: """
        `generate` creates a key and returns it once, as a URL and as a QR code for authenticator apps. Otherwise, \
        `url` or `key` must contain a key from another service. A write replaces an existing key. A read returns \
        only its settings.
        """,
      [
        .read: { engine, call in try engine.keys[call.capture("name")].get().map { .data($0.responseFields) } ?? .none
        },
        .update: { engine, call in try engine.write(call) },
        .delete: { engine, call in try engine.delete(call) },
      ]),
    Route(
      "code/{name:any}", traits: [.changesData, .pureReads], fields: [name, code.description],
      summary: "Generate the current password, or verify a password",
      help: "A read returns the current password. A write verifies a password, which is accepted only once.",
      [
        .read: { engine, call in try engine.password(call) },
        .update: { engine, call in try engine.check(call) },
      ]),
  ]

  private func write(_ call: Call) throws -> Reply {
    let (uri, reply) = try KeyRequest(from: call).outcome(random: context.random)
    let name = call.capture("name")
    try storage.transaction { transaction in
      keys[name].put(TOTPKeyRecord(uri), in: &transaction)
      // Used passwords of the previous key do not apply to the new one.
      transaction.delete(Self.used + name)
    }
    return reply
  }

  private func delete(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    try storage.transaction { transaction in
      transaction.delete(keys[name].key)
      transaction.delete(Self.used + name)
    }
    return .none
  }
}
