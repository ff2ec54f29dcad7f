internal import Identity
internal import JSONText
internal import Primitives
internal import Protobuf
internal import VaultData
internal import VaultRecords

/// Converts entities, groups and their aliases, which Vault packs into buckets.
struct IdentityConverter {
  let folder: VaultFolder

  init(_ namespace: VaultNamespace) { folder = VaultFolder(namespace.vault, path: namespace.identity.folder) }

  func entityIDs() throws -> [String] {
    var ids: [String] = []
    try eachItem("packer/buckets/") { ids.append($0.text(2)) }
    return ids
  }

  /// Visits the TOTP methods for which entities are enrolled, with the settings of the time of the enrolment.
  func forEachEnrolment(_ body: (_ entityID: String, _ methodID: String, ProtobufMessage) throws -> Void) throws {
    try eachItem("packer/buckets/") { entity in
      for item in try entity.messages(10) {
        if let settings = try item.message(2)?.message(2) { try body(entity.text(2), item.text(1), settings) }
      }
    }
  }

  /// A group of a Vault knows the groups that it belongs to, and ours know their members.
  func groups() throws -> [(group: Group, parents: [String])] {
    var groups: [(group: Group, parents: [String])] = []
    try eachItem("packer/group/buckets/") { groups.append((try Group(vault: $0), $0.texts(4))) }
    return groups
  }

  /// - Parameter foreignMembers: the groups of other namespaces that a group contains, by its ID.
  func convert(to store: IdentityStore, foreignMembers: StringMap<[String]>, into report: MigrationReport) throws {
    var localAliases: StringMap<[Alias]> = [:]
    try eachItem("packer/local-aliases/buckets/") { message in
      let aliases = try message.messages(1).map { try Alias(vault: $0) }
      for alias in aliases { localAliases[alias.canonicalID, default: []].append(alias) }
    }
    var entities: [Entity] = []
    var count = 0
    try eachItem("packer/buckets/") { message in
      var entity = try Entity(vault: message)
      entity.aliases += localAliases[entity.id] ?? []
      entities.append(entity)
      count += 1
      if entities.count >= 500 { try move(&entities, to: store) }
    }
    try move(&entities, to: store)
    if count > 0 { report.count("entities", count) }

    let stored = try self.groups()
    var groups: StringMap<Group> = [:]
    for var group in stored.map(\.group) {
      group.memberGroupIDs = foreignMembers[group.id] ?? []
      groups[group.id] = group
    }
    for (group, parents) in stored { for parent in parents { groups[parent]?.memberGroupIDs.append(group.id) } }
    let all = groups.values.sorted { $0.id < $1.id }
    if all.isEmpty { return }
    try store.change { $0.groups = all }
    report.count("groups", all.count)
  }

  private func move(_ entities: inout [Entity], to store: IdentityStore) throws {
    let batch = entities
    entities = []
    if !batch.isEmpty { try store.change { $0.entities = batch } }
  }

  /// Visits the messages in all buckets of a folder.
  func eachItem(_ buckets: String, _ body: (ProtobufMessage) throws -> Void) throws {
    try folder.folder(buckets).forEach { name, value in
      let bucket = try OpenedVault.packed(value, folder.path + buckets + name)
      // Newer buckets are a map from the ID to the message.
      let items = try bucket.messages(2) + bucket.messages(3)
      for item in items { if let content = try item.message(2)?.message(2) { try body(content) } }
    }
  }
}

extension Entity {
  fileprivate init(vault message: ProtobufMessage) throws {
    self.init(id: message.text(2), name: message.text(3), now: try message.time(5) ?? Timestamp(seconds: 0))
    updated = try message.time(6) ?? created
    aliases = try message.messages(1).map { try Alias(vault: $0) }
    metadata = try message.textMap(4)
    policies = message.texts(8)
    isDisabled = message.bool(11)
    let merged = message.texts(7)
    mergedIDs = merged.isEmpty ? nil : merged
  }
}

extension Group {
  fileprivate init(vault message: ProtobufMessage) throws {
    self.init(
      id: message.text(1), name: message.text(2), kind: message.text(12) == "external" ? .external : .internal,
      now: try message.time(7) ?? Timestamp(seconds: 0))
    updated = try message.time(8) ?? created
    policies = message.texts(3)
    memberEntityIDs = message.texts(5)
    metadata = try message.textMap(6)
    modifyIndex = message.int(9)
    alias = try message.message(11).flatMap { $0.text(1).isEmpty ? nil : try Alias(vault: $0) }
  }
}

extension Alias {
  fileprivate init(vault message: ProtobufMessage) throws {
    self.init(
      id: message.text(1), canonicalID: message.text(2), mountAccessor: message.text(4), name: message.text(7),
      local: message.bool(13), now: try message.time(8) ?? Timestamp(seconds: 0))
    updated = try message.time(9) ?? created
    metadata = try message.textMap(6)
    customMetadata = try message.textMap(12)
    let merged = message.texts(10)
    mergedFrom = merged.isEmpty ? nil : merged
  }
}

extension ProtobufMessage {
  /// Nil if the map is empty, because Vault does not distinguish that from a missing one.
  fileprivate func textMap(_ number: Int) throws -> StringMap<String>? {
    let map = try map(number)
    return map.isEmpty ? nil : map
  }
}
