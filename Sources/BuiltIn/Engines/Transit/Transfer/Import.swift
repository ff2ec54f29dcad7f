internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

extension TransitMount {

  // MARK: The wrapping key

  static let wrappingKeyName = "wrapping-key"
  static let wrappingKeyBits = 4096

  /// The mount's wrapping key. It is created on first use and never changes.
  private func wrappingKey() throws -> AsymmetricKey {
    if let stored = try storage.get(Self.wrappingKeyName) {
      return try AsymmetricKey(pkcs8: SecretBytes(copying: stored.bytes))
    }
    let fresh = try AsymmetricKey.generate(.rsa(bits: Self.wrappingKeyBits))
    let bytes = try fresh.pkcs8().withBytes { Array($0) }
    let stored = try storage.transaction { transaction in
      if let existing = try transaction.get(Self.wrappingKeyName) { return existing }
      transaction.put(Self.wrappingKeyName, bytes)
      return bytes
    }
    return try AsymmetricKey(pkcs8: SecretBytes(copying: stored))
  }

  func showWrappingKey() throws -> Reply {
    .data(["public_key": .string(PEM.encode("PUBLIC KEY", try wrappingKey().subjectPublicKeyInfo()))])
  }

  private static let defaultHash = "SHA256"

  private static func oaepHash(_ text: String) throws -> HashFunction {
    switch text.uppercased() {
    case "SHA1": return .sha1
    case "SHA224": return .sha224
    case "SHA256": return .sha256
    case "SHA384": return .sha384
    case "SHA512": return .sha512
    default: throw EngineError.invalid("unknown hash function: \(text)")
    }
  }

  // MARK: Importing

  func importKey(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    if call.has(Fields.convergent) {
      throw EngineError.invalid("import cannot be used on keys with convergent encryption enabled")
    }
    // Unlike for generated keys, there is no minimum.
    let period = try call[Fields.rotationPeriod] ?? .zero
    if try period > .zero && call[TransferFields.allowRotation] != true {
      throw EngineError.list(status: 400, ["allow_rotation must be set to true if auto-rotation is enabled"])
    }
    let requestedType = try call[Fields.type] ?? KeyType.aes256.rawValue
    let typeName = requestedType.lowercased()
    guard KeyType(rawValue: typeName)?.isExtended == false || hasExtendedTypes else {
      throw EngineError.invalid("unknown key type: \(requestedType)")
    }
    let type = try KeyType.named(
      typeName, parameterSet: try call[Fields.parameterSet] ?? "", extended: hasExtendedTypes)
    if try exists(name) { throw Self.alreadyExists }
    let material = try importedMaterial(call, type, context: "error importing key: ")
    var size = 0
    if type == .hmac, case .secret(let key) = material { size = key.count }
    var record = try Self.newRecord(type, derived: try call[Fields.derived] ?? false, convergent: false, size: size)
    record.isExportable = try call[Fields.exportable] ?? false
    record.allowsPlaintextBackup = try call[Fields.plaintextBackup] ?? false
    record.allowsRotationWhenImported = try call[TransferFields.allowRotation] ?? false
    record.rotationPeriod = period
    record.isImported = true
    record.append(importedVersion(material, at: call.now))
    if try !create(name, record).isNew { throw Self.alreadyExists }
    return .none
  }

  private static let alreadyExists = EngineError.invalid(
    "the import path cannot be used with an existing key; use import-version to rotate an existing imported key")

  private func importedVersion(_ material: KeyMaterial, at now: Timestamp) -> KeyVersion {
    KeyVersion(created: now, hmacKey: context.random.secret(KeyVersion.hmacKeyBytes), material: material)
  }

  func importVersion(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard let key = try load(name) else { throw Self.keyNotFound(name) }
    if !key.record.isImported { throw Self.notImported }
    let version = try call[TransferFields.numberedVersion] ?? 0
    if version != 0 {
      try importPrivatePart(call, key, version)
      return .none
    }
    let material = try importedMaterial(call, key.type, context: "error importing key: ")
    let fresh = importedVersion(material, at: call.now)
    let changed = try change(name) { record in
      if !record.isImported || record.type != key.type { throw Self.notImported }
      record.append(fresh)
      if record.type == .hmac, case .secret(let key) = material { record.keySize = key.count }
    }
    if changed == nil { throw Self.keyNotFound(name) }
    return .none
  }

  private static func keyNotFound(_ name: String) -> EngineError {
    .invalid("no key found with name \(name); to import a new key, use the import/ endpoint")
  }
  private static let notImported = EngineError.invalid(
    "the import_version endpoint can only be used with an imported key")

  /// Adds the private key to a version that has only the public key.
  private func importPrivatePart(_ call: Call, _ key: LoadedKey, _ number: Int64) throws {
    func check(_ record: KeyRecord) throws -> KeyVersion {
      guard let version = record.versions[number] else { throw EngineError.invalid("no such key version") }
      if version.material.hasPrivatePart {
        throw EngineError.invalid("private key imported, key version cannot be updated")
      }
      return version
    }
    _ = try check(key.record)
    let pair = try parsedPrivateKey(try unwrapped(call), context: "")
    let existing = try asEngineError { () throws(OperationError) in try key.pair(number) }
    if pair.kind != existing.kind && key.type == .ed25519 {
      throw EngineError.invalid("failed to parse key entry public key: invalid PEM blob")
    }
    guard pair.hasSamePublicPart(as: existing) else {
      throw EngineError.invalid("cannot import key, key does not match the public key of the version")
    }
    let material = try KeyMaterial(pair)
    let changed = try change(key.name) { record in
      var version = try check(record)
      guard version.material.publicText == material.publicText else { throw Self.keyNotFound(key.name) }
      version.material = material
      record.versions[number] = version
    }
    if changed == nil { throw Self.keyNotFound(key.name) }
  }

  private func importedMaterial(_ call: Call, _ type: KeyType, context: String) throws -> KeyMaterial {
    if !call.has(TransferFields.ciphertext) {
      guard type.isPair else { throw EngineError.invalid("provided type does not support public_key import") }
      guard let block = PEM.first(in: try call[TransferFields.publicKey] ?? "") else {
        throw EngineError.invalid(context + "error parsing public key: not in PEM format")
      }
      guard let pair = try? AsymmetricKey(subjectPublicKeyInfo: block.bytes) else {
        throw EngineError.invalid(context + "error parsing public key: not a public key of a known kind")
      }
      try check(pair, type, "PublicKey", context: context)
      return try KeyMaterial(pair)
    }
    let target = try unwrapped(call)
    switch type.family {
    case .cipher(_, let count), .cmac(let count):
      guard target.count == count else { throw Self.wrongSize(target, type, context: context) }
      return .secret(target)
    case .hmac:
      guard (32...512).contains(target.count) else { throw Self.wrongSize(target, type, context: context) }
      return .secret(target)
    case .pair:
      let pair = try parsedPrivateKey(target, context: context)
      try check(pair, type, "PrivateKey", context: context)
      return try KeyMaterial(pair)
    }
  }

  private static func wrongSize(_ target: SecretBytes, _ type: KeyType, context: String) -> EngineError {
    .invalid("\(context)invalid key size \(target.count) bytes for key type \(type.name)")
  }

  /// Decrypts the key in the request.
  private func unwrapped(_ call: Call) throws -> SecretBytes {
    let hash = try Self.oaepHash(try call[TransferFields.hashFunction] ?? Self.defaultHash)
    let text = try call[TransferFields.ciphertext] ?? ""
    let blob = try asEngineError { () throws(OperationError) in try Base64Input.decode(text) }
    let count = Self.wrappingKeyBits / 8
    guard blob.count > count else { throw EngineError.invalid("provided ciphertext is too short") }
    let ephemeral: SecretBytes
    let wrapping = try wrappingKey()
    do { ephemeral = try wrapping.decrypt(Array(blob[..<count]), .oaep(hash)) } catch {
      throw EngineError.invalid("crypto/rsa: decryption error")
    }
    do { return try PaddedKeyWrap.unwrap(Array(blob[count...]), under: ephemeral) } catch {
      throw EngineError.invalid("the wrapped key does not fit the ephemeral key")
    }
  }

  private func parsedPrivateKey(_ der: SecretBytes, context: String) throws -> AsymmetricKey {
    do throws(CryptographyError) { return try AsymmetricKey(pkcs8: der) } catch {
      if let key = PSSKey.rsaKey(inPKCS8: der) { return key }
      throw EngineError.invalid("\(context)error parsing asymmetric key: asn1: \(Self.reason(der))")
    }
  }

  /// Vault's reason why the bytes are not PKCS #8, derived from the first bytes.
  private static func reason(_ der: SecretBytes) -> String {
    let head = der.withBytes { Array($0.prefix(6)) }
    guard head.count > 1 else { return "syntax error: data truncated" }
    let isLong = head[1] > 0x83
    return isLong ? "structure error: length too large" : "structure error: tags don't match"
  }

  private func check(_ pair: AsymmetricKey, _ type: KeyType, _ part: String, context: String) throws {
    guard case .pair(let expected) = type.family, pair.kind != expected else { return }
    switch (expected, pair.kind) {
    case (.ecdsa(let expected), .ecdsa(let actual)):
      throw EngineError.invalid("\(context)invalid curve: expected \(expected.rawValue), got \(actual.rawValue)")
    case (.rsa(let expected), .rsa(let actual)):
      throw EngineError.invalid(
        "\(context)invalid key size: expected \(expected / 8) bytes, got \((actual + 7) / 8) bytes")
    default:
      let actual =
        switch pair.kind {
        case .ed25519: "ed25519."
        case .ecdsa: "*ecdsa."
        case .rsa: "*rsa."
        case .mlDSA(let parameters): parameters.rawValue + "."
        case .mlKEM(let parameters): parameters.rawValue + "."
        }
      throw EngineError.invalid("\(context)invalid key type: expected \(type.name), got \(actual)\(part)")
    }
  }

  // MARK: Wrapping for another mount

  func wrapForExport(_ call: Call) throws -> Reply {
    let hash = try Self.oaepHash(try call[TransferFields.hash] ?? Self.defaultHash)
    guard let destination = try load(call.capture(TransferFields.destination.name)) else {
      throw EngineError.invalid("no such destination key to export to")
    }
    guard let source = try load(call.capture(TransferFields.source.name)) else {
      throw EngineError.invalid("no such source key for export")
    }
    if !source.record.isExportable { throw EngineError.invalid("key is not exportable") }
    let versions = try Self.selectedVersions(source.record, call.capture("version"))
    guard destination.type.isRSA else {
      throw EngineError.invalid("message signing not supported for key type \(destination.type.name)")
    }
    let wrapping = try asEngineError { () throws(OperationError) in try destination.pair(destination.record.latest) }
    var keys: JSONObject = [:]
    for (number, version) in versions {
      let target: SecretBytes
      if case .secret(let key) = version.material {
        target = key
      } else {
        guard version.material.hasPrivatePart, let pair = try version.material.asymmetricKey() else {
          throw EngineError.invalid("the key version has no private part to export")
        }
        target = try pair.pkcs8()
      }
      let ephemeral = context.random.secret(32)
      let blob = try wrapping.encrypt(ephemeral, .oaep(hash)) + PaddedKeyWrap.wrap(target, under: ephemeral)
      keys[String(number)] = .string(Base64.encode(blob))
    }
    return .data(["keys": .object(keys), "name": .string(source.name), "type": .string(source.type.name)])
  }
}
