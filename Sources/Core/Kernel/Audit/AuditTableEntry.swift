import EngineAPI
import JSONText
package import Primitives
import SecretMemory

/// An enabled audit device, as `sys/audit` shows it.
package struct AuditTableEntry: Sendable, Equatable {
  /// Ends in "/".
  package let path: String
  package let type: String
  package let description: String
  package let local: Bool
  package let options: StringMap<String>
  /// True if the server's configuration declares the device.
  package let isDeclared: Bool
  /// The stanza counts only for a server that was initialised with it. This is not stored.
  var isOnlyForNewServers: Bool

  package init(
    path: String, type: String, description: String, local: Bool, options: StringMap<String>, isDeclared: Bool = false,
    isOnlyForNewServers: Bool = false
  ) {
    self.path = path
    self.type = type
    self.description = description
    self.local = local
    self.options = options
    self.isDeclared = isDeclared
    self.isOnlyForNewServers = isOnlyForNewServers
  }

  var storageKey: String { StoragePaths.auditDevices + Hex.encode(path.utf8) }
  var isFallback: Bool { Bool(go: options["fallback"] ?? "") == true }
  fileprivate var isChained: Bool { Bool(go: options["chain"] ?? "") == true }

  func sharesFile(with other: AuditTableEntry) -> Bool {
    guard case .auditFile(let own, _)? = LocalOutput(self), case .auditFile(let others, _)? = LocalOutput(other) else {
      return false
    }
    return own == others
  }

  /// Whether both write the same entries to the same place.
  func worksLike(_ other: AuditTableEntry) -> Bool { type == other.type && options == other.options }
}

/// The stored form of an audit device.
struct AuditRecord {
  let entry: AuditTableEntry
  let salt: SecretBytes
  /// The key of the device's state below `StoragePaths.auditMemory`; empty for none. It is new each time a device is
  /// enabled, so that a device never uses the state of an earlier one.
  let memoryID: String
  /// Another server's configuration has declared the device, and this one's has not yet. A new configuration that
  /// lacks the stanza must not end the audit log, so until then the device stays, and the API can disable it.
  var awaitsStanza: Bool = false

  /// - Parameter salt: an empty one is replaced, because readers of the log could check guesses against its hashes.
  init(entry: AuditTableEntry, salt: SecretBytes? = nil, random: RandomSource) {
    self.entry = entry
    self.salt = if let salt, salt.count > 0 { salt } else { SecretBytes(count: 32, fill: random.fill) }
    memoryID = Hex.encode(random.bytes(16))
  }

  /// The same device with other settings. It keeps its key, and its state if it continues its chain.
  init(_ stored: AuditRecord, changedTo entry: AuditTableEntry, random: RandomSource) {
    self.entry = entry
    salt = stored.salt
    let continuesChain = LocalOutput(entry) == LocalOutput(stored.entry) && entry.isChained == stored.entry.isChained
    memoryID = continuesChain ? stored.memoryID : Hex.encode(random.bytes(16))
  }

  init?(_ bytes: [UInt8]) {
    guard let stored = try? Stored(encoded: bytes) else { return nil }
    entry = AuditTableEntry(
      path: stored.path, type: stored.type, description: stored.description, local: stored.local,
      options: stored.options, isDeclared: stored.isDeclared)
    salt = stored.salt
    memoryID = stored.memoryID
    awaitsStanza = stored.awaitsStanza
  }

  var encoded: [UInt8] {
    Stored(
      path: entry.path, type: entry.type, description: entry.description, local: entry.local, options: entry.options,
      salt: salt, isDeclared: entry.isDeclared, memoryID: memoryID, awaitsStanza: awaitsStanza
    ).encoded
  }

  private struct Stored: Record {
    var path: String = ""
    var type: String = ""
    var description: String = ""
    var local: Bool = false
    var options: StringMap<String> = [:]
    var salt: SecretBytes = SecretBytes(copying: [])
    var isDeclared: Bool = false
    var memoryID: String = ""
    var awaitsStanza: Bool = false

    static let schema: RecordSchema<Stored> = RecordSchema("an audit device") { device in
      device.state(\.path, "path").essential()
      device.state(\.type, "type").essential()
      device.state(\.description, "description")
      device.state(\.local, "local")
      device.state(\.options, "options")
      device.state(\.salt, "salt").storedAsHex().essential()
      device.state(\.isDeclared, "declared")
      device.state(\.memoryID, "memory")
      device.state(\.awaitsStanza, "awaits_stanza").stored(.unlessDefault)
    }
  }
}
