internal import Cryptography
internal import JSONText
internal import Primitives
internal import Protobuf
package import VaultRecords

extension KV {
  /// Converts the secrets of a Vault's mount of version 2.
  ///
  /// The names in the paths of their metadata are encrypted, but each record contains its path. The paths of the
  /// versions are hashes of path and version number.
  /// - Parameter folder: the one with the mount's second UUID.
  package static func migrateVersioned(_ folder: VaultFolder, into converted: ConvertedData) throws {
    if let state = try folder.value("upgrading"), try !ProtobufMessage(state).bool(2),
      try ProtobufMessage(state).time(1) != nil
    {
      throw VaultDataError.unsupported(
        "a mount of type kv is being changed to version 2: let the old server finish this, and take another snapshot")
    }
    if let settings = try folder.value("config") {
      try converted.put(
        VersionedSecrets.configurationKey, try VersionedConfiguration(vault: ProtobufMessage(settings)).encoded)
    }
    let salt = try folder.text("salt") ?? ""
    var unclaimed = try folder.folder("versions/").count()
    if salt.isEmpty && unclaimed > 0 {
      throw VaultDataError.damaged("\(folder.path)salt is missing, so the values of its secrets cannot be found")
    }
    try folder.folder("metadata/").forEach { _, value in
      let record = try ProtobufMessage(value)
      let path = record.text(1)
      let metadata = try KeyMetadata(vault: record)
      for (number, state) in zip(metadata.numbers, metadata.versions) where !state.destroyed {
        let hash = Hex.encode(HashFunction.sha256.digest(of: Array((salt + path + "|" + String(number)).utf8)))
        guard let value = try folder.value("versions/" + hash.prefix(3) + "/" + hash.dropFirst(3)) else {
          // An interrupted deletion leaves such versions, so they must not stop the conversion.
          converted.note("version \(number) of the secret \(path) has no value in the source")
          continue
        }
        let json = try ProtobufMessage(value).bytes(1) ?? []
        try converted.put(
          VersionedSecrets.versionKey(path, number), VersionRecord.encode(created: state.created, json: json))
        converted.count("versions of secrets")
        unclaimed -= 1
      }
      try converted.put(VersionedSecrets.metadataKey(path), metadata.encoded)
      converted.count("secrets")
    }
    if unclaimed > 0 { converted.note("values that belong to no version of a secret were left out: \(unclaimed)") }
  }
}

extension VersionedConfiguration {
  fileprivate init(vault record: ProtobufMessage) throws {
    maxVersions = record.int(1)
    casRequired = record.bool(2)
    deleteVersionAfter = try record.span(3)
  }
}

extension KeyMetadata {
  fileprivate init(vault record: ProtobufMessage) throws {
    self.init(created: try record.time(5) ?? Timestamp(seconds: 0))
    updated = try record.time(6) ?? created
    current = record.int(3)
    oldest = record.int(4)
    maxVersions = record.int(7)
    casRequired = record.bool(8)
    deleteVersionAfter = try record.span(9)
    customMetadata = CustomMetadata.json(try record.map(10).map { ($0.key, $0.value) })
    lastUpdatedBy = try record.message(11).map { Attribution(vault: $0) }
    var found: [Int64: VersionState] = [:]
    for entry in try record.messages(2) {
      if let state = try entry.message(2) { found[entry.int(1)] = try VersionState(vault: state) }
    }
    if found.isEmpty && current == 0 { return }
    guard let lowest = found.keys.min(), lowest >= 1, found.keys.max() == current, current - lowest < 1 << 24 else {
      throw VaultDataError.damaged(
        "the secret \(record.text(1)) is damaged: its versions do not fit its current version \(current)")
    }
    // A version that is missing between others cannot be read, so it is the same as a destroyed one.
    versions = (lowest...current).map { found[$0] ?? VersionState(created: created, destroyed: true) }
  }
}

extension VersionState {
  fileprivate init(vault record: ProtobufMessage) throws {
    self.init(
      created: try record.time(1) ?? Timestamp(seconds: 0), deletion: try record.time(2), destroyed: record.bool(3))
    createdBy = try record.message(4).map { Attribution(vault: $0) }
    deletedBy = try record.message(5).map { Attribution(vault: $0) }
  }
}

extension Attribution {
  fileprivate convenience init(vault record: ProtobufMessage) {
    self.init(actor: record.text(1), clientID: record.text(4), entityID: record.text(3), operation: record.text(2))
  }
}
