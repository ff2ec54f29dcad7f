internal import EngineAPI
internal import JSONText
internal import Primitives

extension TransitMount {
  func backUp(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    let changed = try change(name) { record in
      if !record.isExportable { throw EngineError.invalid("exporting is disallowed on the policy") }
      if !record.allowsPlaintextBackup { throw EngineError.invalid("plaintext backup is disallowed on the policy") }
      record.backup = KeyRecord.BackupEvent(time: call.now, version: record.latest)
      return try BackupCodec.encode(name, record)
    }
    guard let changed else { throw EngineError.invalid("key \"\(name)\" not found") }
    return .data(["backup": .string(changed.result)])
  }

  /// Empty if only the backup names the key.
  private static func requestedName(_ call: Call) -> String {
    let name = call.capture("name")
    return name.isEmpty ? (try? Coercion.string(call.fields["name"] ?? .null)) ?? "" : name
  }

  static func pathsOfRestoredKey(_ call: Call) -> [String] {
    var name = requestedName(call)
    if name.isEmpty, let bytes = try? call.bytes(TransferFields.backup), let backup = try? BackupCodec.decode(bytes) {
      name = backup.0
    }
    return (call.capture("name").isEmpty ? ["restore"] : [])
      + (name.isEmpty ? [] : ["restore/" + name, "keys/" + name])
  }

  func restore(_ call: Call) throws -> Reply {
    let requested = Self.requestedName(call)
    let text = try call[TransferFields.backup] ?? ""
    let force = try call[TransferFields.force] ?? false
    if text.isEmpty { throw EngineError.invalid("'backup' must be supplied") }
    let bytes = try asEngineError { () throws(OperationError) in try Base64Input.decode(text) }
    var (name, record): (String, KeyRecord)
    do { (name, record) = try BackupCodec.decode(bytes) } catch let error as BackupCodec.Malformed {
      throw EngineError.invalid(error.reason)
    }
    if !requested.isEmpty { name = requested }
    if name.utf8.contains(UInt8(ascii: "/")) { throw EngineError.invalid("key names cannot be paths") }
    // A restored name can contain characters that no path can address.
    guard ("{name}" as RoutePattern).match(name) != nil else { throw EngineError.invalid("invalid key name") }
    record.restoration = KeyRecord.BackupEvent(time: call.now, version: record.latest)
    let encoded = KeyRecordCodec.encode(record)
    try storage.transaction { transaction in
      if try transaction.get(Self.folder + name) != nil, !force {
        throw EngineError.invalid("key \"\(name)\" already exists")
      }
      transaction.put(Self.folder + name, encoded)
    }
    return .none
  }
}
