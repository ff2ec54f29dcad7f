internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The result of reading one version.
private struct ReadVersion {
  let summary: KeyMetadata.VersionSummary
  /// Nil if the version is deleted or destroyed.
  let json: ArraySlice<UInt8>?
}

extension VersionedSecrets {
  func readData(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    if key.utf8.last == UInt8(ascii: "/") { return Self.wrongPath(call) }
    guard let found = try find(key, version: try call[Fields.version] ?? 0, now: call.now) else { return .none }
    var writer = JSONWriter(reserving: (found.json?.count ?? 0) + found.summary.customMetadata.count + 256)
    writer.beginObject()
    writer.name("data")
    if let json = found.json { writer.raw(json) } else { writer.null() }
    writer.name("metadata")
    Self.describe(found.summary, to: &writer)
    writer.endObject()
    return Reply(.data(JSONText(trusted: writer.bytes)), status: found.json == nil ? 404 : nil)
  }

  func readSubkeys(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    let depth = try call[Fields.depth] ?? 0
    guard let found = try find(key, version: try call[Fields.version] ?? 0, now: call.now) else { return .none }
    var writer = JSONWriter()
    writer.beginObject()
    writer.name("metadata")
    Self.describe(found.summary, to: &writer)
    writer.name("subkeys")
    if let json = found.json {
      writer.value(Subkeys.of(try JSONText(trusted: Array(json)).parsed(), depth: depth))
    } else {
      writer.null()
    }
    writer.endObject()
    return Reply(.data(JSONText(trusted: writer.bytes)), status: found.json == nil ? 404 : nil)
  }

  func writeData(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    if let history = try call[Fields.history] { return try create(key, with: history, call) }
    let value = try Self.value(call)
    let cas = try Self.checkAndSet(call)
    let json = JSONText(sorting: value).bytes
    let dropped = droppedFields(of: key, in: value, call)
    return try storage.transaction { transaction in
      let mount = try configuration(&transaction)
      var metadata = try metadata(key, &transaction) ?? KeyMetadata(created: call.now)
      try Self.check(cas, against: metadata, mount: mount)
      let replaced = metadata.current
      let reply = try addVersion(json, to: &metadata, key: key, mount: mount, call, &transaction)
      guard let dropped, dropped.version == replaced else { return reply }
      return reply.warningInHeaders([
        "the new version lacks these fields: \(dropped.names). To change only some fields, use \"kv patch\"."
          + (metadata[replaced] == nil ? "" : " \"kv rollback -version=\(replaced)\" undoes this write.")
      ])
    }
  }

  /// One write after the other would make each old value current for a moment, and an operator would deliver it.
  private func create(_ key: String, with history: [JSONValue], _ call: Call) throws -> Reply {
    guard call.fields[Fields.data.name] == nil else { throw EngineError.invalid("send either data or history") }
    if history.contains(where: \.containsOversizedNumber) { throw KVError.numberOutOfRange }
    let cas = try Self.checkAndSet(call)
    let values = history.map { JSONText(sorting: $0).bytes }
    return try storage.transaction { transaction in
      let mount = try configuration(&transaction)
      guard try metadata(key, &transaction) == nil else {
        throw EngineError.invalid("history is only for a new secret").ofKind(.versionConflict)
      }
      var metadata = KeyMetadata(created: call.now)
      try Self.check(cas, against: metadata, mount: mount)
      var reply: Reply = .none
      for json in values { reply = try addVersion(json, to: &metadata, key: key, mount: mount, call, &transaction) }
      return reply
    }
  }

  /// The fields of the current version that `value` lacks. Nil if there are none, or if the caller gets no hints.
  private func droppedFields(of key: String, in value: JSONValue, _ call: Call) -> (version: Int64, names: String)? {
    guard WriteHints.areWanted(by: call, readingOneOf: ["data/", "subkeys/"]),
      let current = try? find(key, version: 0, now: call.now), let json = current.json
    else { return nil }
    return WriteHints.droppedFields(of: json, in: value.objectValue ?? [:]).map { (current.summary.number, $0) }
  }

  func patchData(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    let patch = try Self.value(call)
    let cas = try Self.checkAndSet(call)
    return try storage.transaction { transaction in
      let mount = try configuration(&transaction)
      guard var metadata = try metadata(key, &transaction) else { return Self.nothingToPatch }
      try Self.check(cas, against: metadata, mount: mount)
      guard let state = metadata[metadata.current] else { return Self.nothingToPatch }
      guard state.isReadable(at: call.now) else {
        return Reply(.data(Self.description(of: metadata.current, state, metadata)), status: 404)
      }
      let stored = try transaction.get(Self.versionKey(key, metadata.current))
      guard let stored, let json = try? VersionRecord.json(stored, created: state.created) else {
        throw KVError.damaged
      }
      let target = try JSONText(trusted: Array(json)).parsed()
      let merged = JSONText(sorting: MergePatch.apply(patch, to: target)).bytes
      return try addVersion(merged, to: &metadata, key: key, mount: mount, call, &transaction)
    }
  }

  /// Deletes the current version.
  func deleteCurrent(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    if key.utf8.last == UInt8(ascii: "/") { return Self.wrongPath(call) }
    return try storage.transaction { transaction in
      guard var metadata = try metadata(key, &transaction),
        metadata.delete(metadata.current, at: call.now, by: Self.author(call))
      else { return Reply.none.unchanged() }
      transaction.put(Self.metadataKey(key), metadata.encoded)
      return .none.reporting(Self.event("data-delete", "data", key, metadata))
    }
  }

  // MARK: Helpers

  /// Reads the metadata, then the value. Retries if a write happened between the two reads.
  private func find(_ key: String, version: Int64, now: Timestamp) throws -> ReadVersion? {
    for _ in 0..<16 {
      guard let stored = try storage.get(Self.metadataKey(key)) else { return nil }
      do {
        guard let summary = try KeyMetadata.summary(stored.bytes, version: version) else { return nil }
        guard summary.state.isReadable(at: now) else { return ReadVersion(summary: summary, json: nil) }
        if let value = try storage.get(Self.versionKey(key, summary.number)),
          let json = try VersionRecord.json(value.bytes, created: summary.state.created)
        {
          return ReadVersion(summary: summary, json: json)
        }
      } catch is ByteReader.Damaged { throw KVError.damaged }
    }
    throw KVError.damaged
  }

  private func addVersion(
    _ json: [UInt8], to metadata: inout KeyMetadata, key: String, mount: VersionedConfiguration,
    _ call: Call, _ transaction: inout Transaction
  ) throws -> Reply {
    if metadata.hasRotationState || metadata.customMetadata.containsText(RotationSchedule.commonName) {
      try noteOrigin(ofNext: json, key: key, &metadata, now: call.now, &transaction)
    }
    let deletion = metadata.deletionTime(mount, now: call.now)
    let trimmed = metadata.addVersion(
      at: call.now, deletion: deletion, by: Self.author(call), keeping: metadata.limit(mount))
    for number in trimmed { transaction.delete(Self.versionKey(key, number)) }
    transaction.put(Self.versionKey(key, metadata.current), VersionRecord.encode(created: call.now, json: json))
    transaction.put(Self.metadataKey(key), metadata.encoded)
    let state = VersionState(created: call.now, deletion: deletion)
    return .data(Self.description(of: metadata.current, state, metadata))
      .reporting(Self.event(call.operation == .patch ? "data-patch" : "data-write", "data", key, metadata))
  }

  private static func value(_ call: Call) throws -> JSONValue {
    guard let value = try field(call, Fields.data) else { throw EngineError.invalid("no data provided") }
    if value.containsOversizedNumber { throw KVError.numberOutOfRange }
    return value
  }

  /// The version number in `options.cas`, or nil if there is none.
  private static func checkAndSet(_ call: Call) throws -> Int64? {
    guard let options = try field(call, Fields.options) else {
      if call.fields.count > 1 { try call.refuseMisspelt(call.fields, among: [Fields.options.name]) }
      return nil
    }
    guard let raw = options["cas"] else {
      try call.refuseMisspelt(options, among: ["cas"])
      return nil
    }
    // A number with a fraction is invalid, even if the fraction is zero.
    do throws(FieldMismatch) { return try Coercion.int(raw) } catch {
      throw EngineError.invalid("error parsing check-and-set parameter")
    }
  }

  private static func check(_ cas: Int64?, against metadata: KeyMetadata, mount: VersionedConfiguration) throws {
    if let cas {
      if cas != metadata.current {
        throw EngineError.invalid("check-and-set parameter did not match the current version").ofKind(.versionConflict)
      }
    } else if mount.casRequired || metadata.casRequired {
      throw EngineError.invalid("check-and-set parameter required for this call")
    }
  }

  private static func description(of number: Int64, _ state: VersionState, _ metadata: KeyMetadata) -> JSONText {
    var writer = JSONWriter()
    let custom = metadata.customMetadata[...]
    describe(KeyMetadata.VersionSummary(number: number, state: state, customMetadata: custom), to: &writer)
    return JSONText(trusted: writer.bytes)
  }

  private static func describe(_ summary: KeyMetadata.VersionSummary, to writer: inout JSONWriter) {
    writer.beginObject()
    writer.name("created_time")
    writer.time(summary.state.created)
    writer.name("custom_metadata")
    writer.raw(summary.customMetadata)
    writer.name("deletion_time")
    writer.string(summary.state.deletion?.rfc3339 ?? "")
    writer.name("destroyed")
    writer.bool(summary.state.destroyed)
    writer.name("version")
    writer.int(summary.number)
    writer.endObject()
  }
}
