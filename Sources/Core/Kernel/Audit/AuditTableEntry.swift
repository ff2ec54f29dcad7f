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

  package init(
    path: String, type: String, description: String, local: Bool, options: StringMap<String>, isDeclared: Bool = false
  ) {
    self.path = path
    self.type = type
    self.description = description
    self.local = local
    self.options = options
    self.isDeclared = isDeclared
  }

  var storageKey: String { StoragePaths.auditDevices + Hex.encode(path.utf8) }
}

/// The stored form of an audit device.
struct AuditRecord {
  let entry: AuditTableEntry
  let salt: SecretBytes
  /// The key of the device's state below `StoragePaths.auditMemory`; empty for none. It is new each time a device is
  /// enabled, so that a device never uses the state of an earlier one.
  let memoryID: String

  /// - Parameter salt: an empty one is replaced, because readers of the log could check guesses against its hashes.
  init(entry: AuditTableEntry, salt: SecretBytes? = nil, random: RandomSource) {
    self.entry = entry
    self.salt = if let salt, salt.count > 0 { salt } else { SecretBytes(count: 32, fill: random.fill) }
    memoryID = Hex.encode(random.bytes(16))
  }

  init?(_ bytes: [UInt8]) {
    guard let record = try? JSONParser.parse(bytes).objectValue, let path = record["path"]?.stringValue,
      let type = record["type"]?.stringValue, let salt = record["salt"]?.stringValue.flatMap(Hex.decode)
    else { return nil }
    let options = StringMap(
      (record["options"]?.objectValue ?? [:]).members.map { ($0.name, $0.value.stringValue ?? "") },
      uniquingKeysWith: { _, last in last })
    entry = AuditTableEntry(
      path: path, type: type, description: record["description"]?.stringValue ?? "",
      local: record["local"]?.boolValue ?? false, options: options,
      isDeclared: record["declared"]?.boolValue ?? false)
    self.salt = SecretBytes(copying: salt)
    memoryID = record["memory"]?.stringValue ?? ""
  }

  var json: JSONText {
    let record: JSONObject = [
      "path": .string(entry.path), "type": .string(entry.type), "description": .string(entry.description),
      "local": .bool(entry.local), "options": entry.options.shown,
      "salt": .string(salt.withBytes { Hex.encode($0) }), "declared": .bool(entry.isDeclared),
      "memory": .string(memoryID),
    ]
    return JSONText(record)
  }
}
