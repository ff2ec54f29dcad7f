internal import EngineAPI
internal import JSONText
internal import Primitives

extension TransitMount {
  private enum KeyFields {
    static let keySize = Field.int("key_size", "The size of a key of type hmac: 32 to 512 bytes.")
    static let managedName = Field.string("managed_key_name", "For key types that are not supported.")
    static let managedID = Field.string("managed_key_id", "For key types that are not supported.")
    static let hybridPQC = Field.string("hybrid_key_type_pqc", "For key types that are not supported.")
    static let hybridEC = Field.string("hybrid_key_type_ec", "For key types that are not supported.")
    static let minDecryption = Field.int("min_decryption_version", "The lowest version that decrypts and verifies.")
    static let minEncryption = Field.int(
      "min_encryption_version", "The lowest version that encrypts and signs; 0: any.")
    static let deletion = Field.bool("deletion_allowed", "Whether the key can be deleted.")
    static let minAvailable = Field.int(
      "min_available_version", "Versions below this one are deleted permanently.", required: true)
  }

  static let keyRoutes: [Route<TransitMount>] = [
    Route(
      "keys/", fields: ListPage.fields, summary: "The names of the keys",
      [.list: { mount, call in try ListPage(call).reply(folder, in: mount.storage) }]),
    Route(
      "keys/{name}",
      fields: [
        Fields.name.description, Fields.type.description, Fields.derived.description, Fields.convergent.description,
        Fields.exportable.description, Fields.plaintextBackup.description, Fields.rotationPeriod.description,
        Fields.context.description, KeyFields.keySize.description, Fields.parameterSet.description,
        KeyFields.managedName.description, KeyFields.managedID.description, KeyFields.hybridPQC.description,
        KeyFields.hybridEC.description,
      ],
      summary: "Create, read and delete a key",
      help: """
        If the key exists, creating it changes nothing and returns the existing key. That is refused if the request \
        has derived=true, an auto_rotate_period, exportable=false or allow_plaintext_backup=false, and the key \
        differs. Deletion requires deletion_allowed, see keys/:name/config. Data that the key encrypted cannot be \
        decrypted afterwards.
        """,
      [
        .read: { mount, call in try mount.readKey(call) },
        .update: { mount, call in try mount.makeKey(call) },
        .delete: { mount, call in try mount.deleteKey(call) },
      ]),
    Route(
      "keys/{name}/config",
      fields: [
        Fields.name.description, KeyFields.minDecryption.description, KeyFields.minEncryption.description,
        KeyFields.deletion.description, Fields.exportable.description, Fields.plaintextBackup.description,
        Fields.rotationPeriod.description,
      ],
      summary: "Change the settings of a key", [.update: { mount, call in try mount.configureKey(call) }]),
    Route(
      "keys/{name}/rotate",
      fields: [
        Fields.name.description, KeyFields.managedName.description, KeyFields.managedID.description,
      ],
      summary: "Create a new version of a key", [.update: { mount, call in try mount.rotateKey(call) }]),
    Route(
      "keys/{name}/trim", fields: [Fields.name.description, KeyFields.minAvailable.description],
      summary: "Delete old versions of a key permanently", [.update: { mount, call in try mount.trimKey(call) }]),
  ]

  private func readKey(_ call: Call) throws -> Reply {
    let context = try call.bytes(Fields.context)
    guard let key = try load(call.capture("name")) else { return .none }
    let warnings = try key.record.checkBindings(of: call, using: .context)
    return Reply.data(try key.response(context: context)).warningInHeaders(warnings)
  }

  private func makeKey(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    let typeName = try call[Fields.type] ?? KeyType.aes256.rawValue
    let derived = try call[Fields.derived] ?? false
    let convergent = try call[Fields.convergent] ?? false
    let period = try KeyRecord.checked(try call[Fields.rotationPeriod] ?? .zero)
    if convergent && !derived {
      throw EngineError.invalid("convergent encryption requires derivation to be enabled")
    }
    let type = try KeyType.named(
      typeName, parameterSet: try call[Fields.parameterSet] ?? "", extended: hasExtendedTypes)
    let size = try call[KeyFields.keySize] ?? 0
    if type != .hmac && size != 0 {
      throw EngineError.invalid("key_size is not valid for algorithm \(typeName)")
    }
    if type == .hmac && size != 0 && !(32...512).contains(size) {
      throw EngineError.invalid("invalid key_size \(size)")
    }
    if let existing = try load(name) { return try reply(toCreating: existing, call) }
    var record = try Self.newRecord(type, derived: derived, convergent: convergent, size: Int(size))
    record.isExportable = try call[Fields.exportable] ?? false
    record.allowsPlaintextBackup = try call[Fields.plaintextBackup] ?? false
    record.rotationPeriod = period
    record.append(try freshVersion(of: record, at: call.now))
    return try reply(toCreating: try create(name, record).key, call)
  }

  /// The key may have existed before. It must then have each protection that the request asks for.
  private func reply(toCreating key: LoadedKey, _ call: Call) throws -> Reply {
    try key.record.checkPermissionsStay(
      despite: KeyRecord.Settings(
        isExportable: try call[Fields.exportable], allowsPlaintextBackup: try call[Fields.plaintextBackup]))
    if try call[Fields.derived] == true, !key.record.isDerived {
      throw EngineError.invalid("derived has no effect, because the key exists: create a key with another name")
        .concerning(Fields.derived.name)
    }
    if let period = try call[Fields.rotationPeriod], period != .zero, period != key.record.rotationPeriod {
      throw EngineError.invalid(
        "auto_rotate_period has no effect, because the key exists: write it to \(call.mountPoint)\(call.path)/config"
      ).concerning(Fields.rotationPeriod.name)
    }
    return .data(try key.response(context: []))
  }

  /// A key without versions.
  static func newRecord(_ type: KeyType, derived: Bool, convergent: Bool, size: Int = 0) throws -> KeyRecord {
    if derived && !type.supportsDerivation {
      throw EngineError.invalid(
        "key derivation and convergent encryption not supported for keys of type \(type.name)")
    }
    if convergent && !type.isCipher {
      throw EngineError.invalid("convergent encryption not supported for keys of type \(type.name)")
    }
    if type == .hmac && size == 0 {
      throw EngineError.invalid("invalid key size for HMAC key, must be between 32 and 512 bytes")
    }
    var record = KeyRecord(type: type)
    record.isDerived = derived
    record.isConvergent = convergent
    record.convergence = convergent ? -1 : 0
    record.keySize = size
    record.refusesUnusedBindings = true
    return record
  }

  private func deleteKey(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    try storage.transaction { transaction in
      guard let bytes = try transaction.get(Self.folder + name) else {
        throw EngineError.invalid("error deleting policy \(name): could not delete key; not found")
      }
      if try !KeyRecordCodec.decode(bytes).allowsDeletion {
        throw EngineError.invalid("error deleting policy \(name): deletion is not allowed for this key")
      }
      transaction.delete(Self.folder + name)
    }
    cache.withLock { $0.remove(name) }
    return .none
  }

  private func configureKey(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    var settings = KeyRecord.Settings()
    settings.minDecryption = try call[KeyFields.minDecryption]
    settings.minEncryption = try call[KeyFields.minEncryption]
    settings.allowsDeletion = try call[KeyFields.deletion]
    settings.isExportable = try call[Fields.exportable]
    settings.allowsPlaintextBackup = try call[Fields.plaintextBackup]
    settings.rotationPeriod = try call[Fields.rotationPeriod]
    let changed = try change(name) { try $0.configure(settings) }
    guard let changed else { throw EngineError.invalid("no existing key named \(name) could be found") }
    return .data(try changed.key.response(context: []), warnings: changed.result)
  }

  private func rotateKey(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard let key = try load(name) else { throw EngineError.invalid("key not found") }
    if let error = key.record.rotationError(name) { throw error }
    let fresh = try freshVersion(of: key.record, at: call.now)
    let changed = try change(name) { record in
      if let error = record.rotationError(name) { throw error }
      // Another request may have replaced the key while this one created the version.
      if record.type != key.type { throw EngineError.invalid("key not found") }
      record.rotate(fresh)
    }
    guard let changed else { throw EngineError.invalid("key not found") }
    return .data(try changed.key.response(context: []))
  }

  private func trimKey(_ call: Call) throws -> Reply {
    let minimum = try call[KeyFields.minAvailable]
    let changed = try change(call.capture("name")) { record in
      guard let minimum else { throw EngineError.invalid("missing min_available_version") }
      try record.trim(below: minimum)
    }
    guard let changed else { throw EngineError.invalid("invalid key name") }
    return .data(try changed.key.response(context: []))
  }
}
