internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// Version 1: one value per key. Each write replaces the complete value.
struct PlainSecrets: Engine {
  static let names: NameForm = .exact

  /// The storage folder with the values.
  static let folder = "s/"

  let context: MountContext
  private let values: StorageView

  init(context: MountContext) {
    self.context = context
    values = context.storage.view(Self.folder)
  }

  static let routes: [Route<PlainSecrets>] = [
    Route(
      "{path...?}", traits: [.freeFields, .nonBlocking, .pureReads, .reportsChanges, .changesSecret, .storesBody],
      fields: [Field.string("path", "The key of the secret.").description],
      summary: "Read, write, list and delete secrets",
      help: """
        Any path below the mount is the key of a secret, a JSON object. Each write replaces the complete object. A read \
        returns the secret's field "ttl" (or "lease") as lease_duration, so that clients know when to read it again. \
        There is no lease, and the secret does not expire.
        """,
      exists: { engine, call in try engine.exists(call) },
      [
        .read: { engine, call in try engine.read(call) },
        .list: { engine, call in try engine.list(call) },
        .scan: { engine, call in try engine.list(call) },
        .update: { engine, call in try engine.write(call) },
        .delete: { engine, call in try engine.delete(call) },
      ])
  ]

  func tuned() throws {
    if context.settings().options["version"] == "2" { try Upgrade(context: context).run() }
  }

  private func read(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    guard !key.isEmpty, let stored = try values.get(key) else {
      try failAfterUpgrade()
      return .none
    }
    guard let record = try? PlainRecord(stored.bytes) else { throw KVError.damaged }
    var reply = Reply.data(JSONText(trusted: Array(record.json)))
    reply.leaseDuration = record.leaseDuration ?? context.settings().defaultTTL.seconds
    return reply
  }

  private func list(_ call: Call) throws -> Reply {
    let names = try ListPage(call).names(KV.folder(try Self.key(call)), in: values)
    if names.isEmpty { try failAfterUpgrade() }
    return .keys(names).filtered()
  }

  private func exists(_ call: Call) throws -> Bool {
    let key = try Self.key(call)
    return try !key.isEmpty && values.get(key) != nil
  }

  private func write(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    if key.isEmpty { throw EngineError.invalid("missing path") }
    if key.utf8.last == UInt8(ascii: "/") { throw KVError.trailingSlash }
    if call.fields.isEmpty { throw EngineError.invalid("missing data fields") }
    if JSONValue.object(call.fields).containsOversizedNumber { throw KVError.numberOutOfRange }
    if call.fields["data"]?.objectValue != nil, call.fields["options"]?["cas"] != nil {
      throw EngineError.invalid(
        "options.cas has no effect in KV version 1, which has no check-and-set: use a mount of version 2")
    }
    let hints = hints(aboutWriteOf: key, call)
    var batch = WriteBatch()
    batch.put(Self.folder + key, PlainRecord.encode(call.fields))
    try commit(batch)
    return Reply.none.warningInHeaders(hints)
      .reporting(ChangeEvent("kv-v1/write", path: key))
  }

  private func hints(aboutWriteOf key: String, _ call: Call) -> [String] {
    guard WriteHints.areWanted(by: call, readingOneOf: [""]), let stored = try? values.get(key),
      let record = try? PlainRecord(stored.bytes),
      let names = WriteHints.droppedFields(of: record.json, in: call.fields)
    else { return [] }
    return [
      "the write has removed these fields: \(names). KV version 1 keeps no earlier values, and has no \"kv patch\"."
    ]
  }

  private func delete(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    // A damaged value cannot be read, and must still go.
    let isAbsent = (try? values.get(key) == nil) == true
    var batch = WriteBatch()
    batch.delete(Self.folder + key)
    try commit(batch)
    return (isAbsent ? Reply.none.unchanged() : Reply.none).reporting(ChangeEvent("kv-v1/delete", path: key))
  }

  /// Commits only if no upgrade has started, because an upgrade could lose concurrent writes.
  private func commit(_ batch: WriteBatch) throws {
    var batch = batch
    batch.preconditions.append(.absent(key: Upgrade.marker))
    do { _ = try context.storage.commit(batch) } catch {
      throw error == .conflict ? KVError.upgrading : error
    }
  }

  private func failAfterUpgrade() throws {
    if try context.storage.get(Upgrade.marker) != nil { throw KVError.upgrading }
  }

  private static func key(_ call: Call) throws -> String {
    let path = call.capture("path")
    if path.utf8.contains(UInt8(ascii: ".")), path.contains("..") { throw KVError.relativePath }
    return path
  }
}
