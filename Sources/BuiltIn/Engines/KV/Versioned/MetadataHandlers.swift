internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Rotations
internal import StorageAPI

extension VersionedSecrets {
  // MARK: The mount's configuration

  func configuration() throws -> VersionedConfiguration {
    try Self.configuration(storage.get(Self.configurationKey)?.bytes)
  }

  func readConfiguration() throws -> Reply {
    let mount = try configuration()
    return .data([
      "cas_required": .bool(mount.casRequired),
      "delete_version_after": .string(mount.deleteVersionAfter.goDescription),
      "max_versions": .int(mount.maxVersions),
    ])
  }

  func writeConfiguration(_ call: Call) throws -> Reply {
    let limit = try Self.validated(maxVersions: call[Fields.maxVersions])
    let casRequired = try call[Fields.casRequired]
    let duration = try call[Fields.mountDeleteVersionAfter]
    if limit == nil && casRequired == nil && duration == nil { return .none }
    try storage.transaction { transaction in
      var mount = try configuration(&transaction)
      if let limit { mount.maxVersions = limit }
      if let casRequired { mount.casRequired = casRequired }
      if let duration { mount.deleteVersionAfter = duration < .zero ? .seconds(-1) : .seconds(duration.seconds) }
      transaction.put(Self.configurationKey, mount.encoded)
    }
    return .none.reporting(ChangeEvent("kv-v2/config-write", path: "config"))
  }

  // MARK: A key's metadata

  func readMetadata(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    guard !key.isEmpty, let stored = try storage.get(Self.metadataKey(key)) else { return .none }
    let metadata = try Self.metadata(stored.bytes)
    var writer = JSONWriter(reserving: 512 + metadata.versions.count * 256)
    writer.beginObject()
    writer.name("cas_required")
    writer.bool(metadata.casRequired)
    writer.name("created_time")
    writer.string(metadata.created.rfc3339)
    writer.name("current_version")
    writer.int(metadata.current)
    writer.name("custom_metadata")
    writer.raw(metadata.customMetadata)
    writer.name("delete_version_after")
    writer.string(metadata.deleteVersionAfter.goDescription)
    writer.name("last_updated_by")
    Self.describe(metadata.lastUpdatedBy, to: &writer)
    writer.name("max_versions")
    writer.int(metadata.maxVersions)
    writer.name("oldest_version")
    writer.int(metadata.oldest)
    writer.name("updated_time")
    writer.string(metadata.updated.rfc3339)
    writer.name("versions")
    writer.beginObject()
    for (number, version) in zip(metadata.numbers, metadata.versions) {
      writer.name(String(number))
      writer.beginObject()
      writer.name("created_by")
      Self.describe(version.createdBy, to: &writer)
      writer.name("created_time")
      writer.string(version.created.rfc3339)
      writer.name("deleted_by")
      Self.describe(version.deletedBy, to: &writer)
      writer.name("deletion_time")
      writer.string(version.deletion?.rfc3339 ?? "")
      writer.name("destroyed")
      writer.bool(version.destroyed)
      writer.endObject()
    }
    writer.endObject()
    writer.endObject()
    return .data(JSONText(trusted: writer.bytes))
  }

  func writeMetadata(_ call: Call) throws -> Reply {
    let settings = try Settings(call)
    let custom = try Self.field(call, Fields.customMetadata).map { CustomMetadata.json(try CustomMetadata.entries($0)) }
    if !settings.isAnyPresent && custom == nil { return .none }
    let key = try Self.key(call)
    if key.isEmpty { throw EngineError.invalid("missing path") }
    return try storage.transaction { transaction in
      var metadata = try metadata(key, &transaction) ?? KeyMetadata(created: call.now)
      let reply = try apply(settings, to: &metadata, call, &transaction)
      if let custom { metadata.customMetadata = try CustomMetadata.replacing(metadata.customMetadata, by: custom) }
      transaction.put(Self.metadataKey(key), metadata.encoded)
      return reply.reporting(Self.metadataEvent("metadata-write", key))
    }
  }

  func patchMetadata(_ call: Call) throws -> Reply {
    let settings = try Settings(call)
    let patch = try call[Fields.customMetadata]
    let removesAll = call.fields[Fields.customMetadata.name]?.isNull ?? false
    let key = try Self.key(call)
    return try storage.transaction { transaction in
      guard var metadata = try metadata(key, &transaction) else { return Self.nothingToPatch }
      let reply = try apply(settings, to: &metadata, call, &transaction)
      if removesAll {
        metadata.customMetadata = CustomMetadata.json([])
      } else if let patch {
        metadata.customMetadata = try CustomMetadata.patched(metadata.customMetadata, with: patch)
      }
      transaction.put(Self.metadataKey(key), metadata.encoded)
      return reply.reporting(Self.metadataEvent("metadata-patch", key))
    }
  }

  func deleteMetadata(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    if key.isEmpty { return .none }
    return try storage.transaction { transaction in
      guard let metadata = try metadata(key, &transaction) else {
        // A rotation that was to create the secret has recorded its attempts.
        return try transaction.get(rotationState(key).key) == nil
          ? Reply.none.unchanged() : .warnings(deleteRotationState(key, &transaction))
      }
      for number in metadata.numbers { transaction.delete(Self.versionKey(key, number)) }
      transaction.delete(Self.metadataKey(key))
      let warnings = metadata.hasRotationState ? try deleteRotationState(key, &transaction) : []
      return .warnings(warnings).reporting(Self.event("metadata-delete", "metadata", key))
    }
  }

  func listKeys(_ call: Call) throws -> Reply {
    let folder = Self.metadataKey(KV.folder(try Self.key(call)))
    let excludesDeleted = try call[Fields.excludeDeleted] ?? false
    let names = try ListPage(call).names(folder, in: storage) { name in
      if !excludesDeleted || name.utf8.last == UInt8(ascii: "/") { return true }
      guard let stored = try storage.get(folder + name) else { return false }
      do { return try KeyMetadata.summary(stored.bytes, version: 0)?.state.deletion == nil } catch {
        throw KVError.damaged
      }
    }
    return .keys(names).filtered()
  }

  // MARK: Helpers

  /// The settings of a key that a request contains.
  private struct Settings {
    let maxVersions: Int64?
    let casRequired: Bool?
    let deleteVersionAfter: TimeSpan?
    let isAnyPresent: Bool

    init(_ call: Call) throws {
      maxVersions = try validated(maxVersions: field(call, Fields.maxVersions))
      casRequired = try field(call, Fields.casRequired)
      deleteVersionAfter = try field(call, Fields.deleteVersionAfter)
      isAnyPresent =
        call.has(Fields.maxVersions) || call.has(Fields.casRequired) || call.has(Fields.deleteVersionAfter)
    }
  }

  private func apply(
    _ settings: Settings, to metadata: inout KeyMetadata, _ call: Call, _ transaction: inout Transaction
  ) throws -> Reply {
    guard settings.isAnyPresent else { return .none }
    let mount = try configuration(&transaction)
    let stored = metadata.contradictions(with: mount)
    if let limit = settings.maxVersions { metadata.maxVersions = limit }
    if let casRequired = settings.casRequired { metadata.casRequired = casRequired }
    if let age = settings.deleteVersionAfter { metadata.deleteVersionAfter = .seconds(age.seconds) }
    try call.refuse(metadata.contradictions(with: mount), unlessAmong: stored)
    let mandated = "\"cas_required\" set to false, but is mandated by backend config. This value will be ignored."
    return .warnings(settings.casRequired == false && mount.casRequired ? [mandated] : [])
  }

  private static func validated(maxVersions limit: Int64?) throws -> Int64? {
    if let limit, limit < 0 || limit > Int64(UInt32.max) {
      throw EngineError.invalid("max_versions must be a number from 0 to \(UInt32.max)")
    }
    return limit
  }

  private static func describe(_ author: Attribution?, to writer: inout JSONWriter) {
    guard let author else {
      writer.null()
      return
    }
    writer.beginObject()
    writer.name("actor")
    writer.string(author.actor)
    if !author.clientID.isEmpty {
      writer.name("client_id")
      writer.string(author.clientID)
    }
    if !author.entityID.isEmpty {
      writer.name("entity_id")
      writer.string(author.entityID)
    }
    writer.name("operation")
    writer.string(author.operation)
    writer.endObject()
  }
}
