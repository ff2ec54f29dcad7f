internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Protobuf
internal import TransitEngine
internal import VaultData
internal import VaultRecords

/// Finds what the conversion of a namespace would lose, before anything is written.
///
/// Converters read the fields that they know, so they cannot notice the others. The survey compares each entry with
/// the tables of `StoredKind`. What is missing there is reported, so a field of a later Vault or OpenBao is, too.
struct NamespaceSurvey: Sendable {
  /// The fields of `ForeignRestriction` that have a restricting value, each after the path of its record.
  private(set) var restrictions: [String] = []
  private(set) var unusableKeys: [UnusableKey] = []
  /// By what was lost, with the first places in which that happened.
  private var losses: StringMap<(places: [String], count: Int)> = [:]
  private let namespace: NamespacePath
  private let vault: OpenedVault

  private static let maxPlaces = 10
  /// The names in the API of stored fields that people would not recognise.
  private static let apiNames: StringMap<String> = [
    "AllowWildcardsInIdentityTemplates": "allow_wildcards_in_identity_templates"
  ]

  init(_ source: VaultNamespace, engines: [EngineType]) throws {
    namespace = source.path
    vault = source.vault
    for mount in source.mounts where !MountConverter.lacks(mount, engines: engines) {
      for field in mount.lostFields { lose("the setting \(field) of mounts", in: mount.entry.requestPath) }
      let folder = mount.folder
      switch (mount.entry.mountClass, mount.entry.engineName) {
      case (_, "cubbyhole"): break
      case (_, "system"): try read("sys/", of: mount, StoredKind.system)
      case (_, "token"): try read("sys/token/", of: mount, StoredKind.tokens)
      case (_, "identity"):
        try read(folder, of: mount, StoredKind.identity)
        try readIdentities(IdentityConverter(source), of: mount)
      case (.auth, _): try read(folder, of: mount, StoredKind.authMethods[mount.entry.type] ?? [])
      case (_, "kv"):
        guard mount.entry.options?["version"] == "2" else { break }
        try read(folder + mount.backendUUID + "/", of: mount, StoredKind.versionedSecrets)
      default:
        try read(folder, of: mount, StoredKind.secretsEngines[mount.entry.type] ?? [])
        if mount.entry.type == "transit" { try readKeys(VaultFolder(vault, path: folder), of: mount) }
      }
    }
    try readCore()
  }

  /// For the report.
  var notes: [String] {
    losses.keys.sorted().compactMap { subject in
      guard let (places, count) = losses[subject] else { return nil }
      let more = count > places.count ? " (\(count) in all)" : ""
      return "this program does not know \(subject), so it left that out: \(places.joined(separator: ", "))\(more)"
    }
  }

  private mutating func lose(_ subject: String, in place: String) {
    var loss = losses[subject] ?? (places: [], count: 0)
    loss.count += 1
    if loss.places.count < Self.maxPlaces, !loss.places.contains(place) { loss.places.append(place) }
    losses[subject] = loss
  }

  private mutating func read(_ folder: String, of mount: VaultMount, _ kinds: [StoredKind]) throws {
    let top = mount.entry.requestPath
    let foreign = ForeignRestriction.all.filter { $0.scope.contains(mount.entry) }
    let vault = vault
    try vault.forEachLazily(below: folder) { name, value in
      guard let kind = kinds.first(where: { $0.matches(name) }) else {
        // The rest of a name can be the hash of a secret.
        let first = String(decoding: name.utf8.prefix { $0 != UInt8(ascii: "/") }, as: UTF8.self)
        return lose("some stored entries", in: top + first)
      }
      // The converter reports a record that cannot be read.
      switch kind.content {
      case .whole: break
      case .numbers:
        guard let message = try? ProtobufMessage(value()) else { break }
        // The path of a secret's metadata is encrypted.
        let place = kind.path == "metadata/" ? kind.path + message.text(1) : name
        examine(Self.record(message), kind, at: top + place, foreign)
      case .fields, .forwarded:
        guard let record = try? VaultJSON.parse(value(), name).objectValue else { break }
        examine(record, kind, at: top + (kind.hidesNames ? kind.path : name), foreign)
      }
    }
  }

  private mutating func examine(
    _ record: JSONObject, _ kind: StoredKind, at place: String, _ foreign: [ForeignRestriction] = []
  ) {
    var rest = record
    for restriction in foreign {
      guard let name = restriction.storedName, let value = record[name] else { continue }
      rest[name] = nil
      if restriction.restricts(value) { restrictions.append("\(namespace)\(place)/\(restriction.field)") }
    }
    for field in kind.lostFields(in: rest) {
      lose(Int(field) == nil ? "the setting \(Self.apiNames[field] ?? field)" : "the field \(field)", in: place)
    }
  }

  /// Protobuf omits the fields that have their default.
  private static func record(_ message: ProtobufMessage) -> JSONObject {
    var record = JSONObject()
    for field in message.fields { record[String(field.number)] = true }
    return record
  }

  /// The settings in `core/`. Its other entries are keys and the state of the old cluster.
  private mutating func readCore() throws {
    let core = VaultFolder(vault, path: "core/")
    try core.folder("namespaces/").forEachObject { _, record in
      examine(record, .namespace, at: "the namespace " + (record["path"]?.stringValue ?? ""))
    }
    guard namespace.isRoot else { return }
    for table in ["audit", "local-audit"] {
      for record in try core.json(table)?["entries"]?.arrayValue ?? [] {
        examine(record.objectValue ?? [:], .mount, at: "sys/audit/" + (record["path"]?.stringValue ?? ""))
      }
    }
    if let record = try core.json("raft/autopilot/configuration") { examine(record, .autopilot, at: "autopilot") }
  }

  private mutating func readIdentities(_ identities: IdentityConverter, of mount: VaultMount) throws {
    let top = mount.entry.requestPath
    try identities.eachItem("packer/buckets/") { entity in
      let place = top + "entity/name/" + entity.text(3)
      examine(Self.record(entity), .entity, at: place)
      for alias in try entity.messages(1) { examine(Self.record(alias), .alias, at: "an alias of " + place) }
    }
    try identities.eachItem("packer/group/buckets/") { group in
      examine(Self.record(group), .group, at: top + "group/name/" + group.text(2))
    }
  }

  private mutating func readKeys(_ folder: VaultFolder, of mount: VaultMount) throws {
    try EngineSettings.forEachTransitKey(in: folder) { name, backup in
      guard name != EngineSettings.wrappingKey, let reason = try Transit.obstacle(inBackup: backup) else { return }
      unusableKeys.append(UnusableKey(path: mount.path + "keys/" + name, reason: reason))
    }
  }
}

/// A transit key that the conversion cannot take over.
package struct UnusableKey: Sendable {
  /// In the API, with its namespace.
  package let path: String
  package let reason: String
}
