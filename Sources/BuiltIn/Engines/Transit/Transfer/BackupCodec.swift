internal import Cryptography
internal import JSONText
internal import Primitives
internal import SecretMemory

/// The backup format that Vault also uses: base64 of a JSON object. `policy` contains the settings and the usable
/// versions, and `archived_keys` contains all versions. Numbers of ECDSA and RSA keys are decimal.
enum BackupCodec {
  struct Malformed: Error { let reason: String }

  /// Coffer's own member of `policy`. Vault ignores it.
  private static let refusesUnusedBindings: String = "refuses_unused_bindings"

  // MARK: Writing

  static func encode(_ name: String, _ record: KeyRecord) throws -> String {
    var policy: JSONObject = ["name": .string(name)]
    if record.keySize > 0 { policy["key_size"] = .int(record.keySize) }
    if record.refusesUnusedBindings { policy[refusesUnusedBindings] = true }
    var entries: [Int64: JSONValue] = [:]
    for (number, version) in record.versions { entries[number] = .object(try entry(version, record.type)) }
    let usable = record.usable.map(\.number)
    policy["keys"] = .object(
      JSONObject(members: usable.map { JSONObject.Member(name: String($0), value: entries[$0] ?? .null) }))
    let settings: [(String, JSONValue)] = [
      ("derived", .bool(record.isDerived)), ("kdf", .int(record.isDerived ? record.derivation.rawValue : 0)),
      ("convergent_encryption", .bool(record.isConvergent)), ("exportable", .bool(record.isExportable)),
      ("min_decryption_version", .int(record.minDecryption)), ("min_encryption_version", .int(record.minEncryption)),
      ("latest_version", .int(record.latest)), ("archive_version", .int(record.latest)),
      ("archive_min_version", .int(record.minAvailable)), ("min_available_version", .int(record.minAvailable)),
      ("deletion_allowed", .bool(record.allowsDeletion)), ("convergent_version", .int(record.convergence)),
      ("type", .int(record.type.number)), ("backup_info", event(record.backup)),
      ("restore_info", event(record.restoration)), ("allow_plaintext_backup", .bool(record.allowsPlaintextBackup)),
      ("version_template", ""), ("storage_prefix", ""), ("auto_rotate_period", .int(record.rotationPeriod.nanoseconds)),
      ("Imported", .bool(record.isImported)), ("AllowImportedKeyRotation", .bool(record.allowsRotationWhenImported)),
      ("ParameterSet", .string(record.type.parameterSet ?? "")), ("HybridConfig", ["PQCKeyType": 0, "ECKeyType": 0]),
    ]
    policy = JSONObject(members: policy.members + settings.map { JSONObject.Member(name: $0.0, value: $0.1) })
    // The archive starts with the lowest version. If no version was trimmed, that is an empty version 0.
    let lowest = record.minAvailable
    let archive = (lowest...max(lowest, record.latest)).map { entries[$0] ?? emptyEntry }
    let document: JSONValue = ["policy": .object(policy), "archived_keys": ["keys": .array(archive)]]
    return Base64.encode(JSONText(document).bytes)
  }

  private static let emptyEntry: JSONValue = [
    "key": nil, "hmac_key": nil, "time": "0001-01-01T00:00:00Z", "creation_time": 0,
  ]

  private static func event(_ event: KeyRecord.BackupEvent?) -> JSONValue {
    event.map { ["time": .string($0.time.rfc3339), "version": .int($0.version)] } ?? .null
  }

  private static func text(_ secret: SecretBytes) -> JSONValue { .string(secret.withBytes { Base64.encode($0) }) }

  private static func entry(_ version: KeyVersion, _ type: KeyType) throws -> JSONObject {
    var entry: JSONObject = ["key": .null, "hmac_key": version.hasHMACKey ? text(version.hmacKey) : .null]
    entry["time"] = .string(version.created.rfc3339)
    switch version.material {
    case .secret(let key):
      entry["key"] = text(key)
      if type == .hmac { entry["hmac_key"] = text(key) }
    case .ed25519(let seed, let publicKey):
      if let seed { entry["key"] = text(KeyMaterial.ed25519PrivateKey(seed: seed, publicKey: publicKey)) }
      entry["public_key"] = .string(Base64.encode(publicKey))
    case .pair:
      guard let pair = try version.material.asymmetricKey() else { break }
      switch pair.kind {
      case .rsa: try add(pair.rsaNumbers(), to: &entry)
      case .mlDSA, .mlKEM:
        if pair.hasPrivatePart { entry["key"] = text(try pair.pkcs8()) }
        entry["public_key"] = version.material.publicText.map { .string($0) }
      case .ecdsa, .ed25519:
        let numbers = try pair.ecdsaNumbers()
        entry["ec_x"] = number(numbers.x)
        entry["ec_y"] = number(numbers.y)
        if let secret = numbers.secret { entry["ec_d"] = number(secret) }
        entry["public_key"] = version.material.publicText.map { .string($0) }
      }
    }
    if version.convergence > 0 { entry["convergent_version"] = .int(version.convergence) }
    entry["creation_time"] = .int(version.created.seconds)
    if !version.certificates.isEmpty {
      entry["certificate_chain"] = .strings(version.certificates.map { Base64.encode($0) })
    }
    return entry
  }

  private static func number(_ decimal: String) -> JSONValue { .number(JSONNumber(text: decimal)) }

  private static func add(_ numbers: AsymmetricKey.RSANumbers, to entry: inout JSONObject) {
    if let secret = numbers.secret, secret.remainders.count == 3 {
      entry["rsa_key"] = [
        "N": number(numbers.modulus), "E": number(numbers.exponent), "D": number(secret.exponent),
        "Primes": .array(secret.primes.map(number)),
        "Precomputed": [
          "Dp": number(secret.remainders[0]), "Dq": number(secret.remainders[1]), "Qinv": number(secret.remainders[2]),
          "CRTValues": [],
        ],
      ]
    }
    entry["rsa_public_key"] = ["N": number(numbers.modulus), "E": number(numbers.exponent)]
  }

  // MARK: Reading

  /// A record in the store cannot hold more versions, whatever their type.
  private static let maxVersions: Int64 = 1 << 20
  private static let convergenceVersions: ClosedRange<Int64> = -1...3

  /// Returns the name in the backup and the key.
  static func decode(_ bytes: [UInt8]) throws -> (name: String, record: KeyRecord) {
    let document: JSONValue
    do { document = try JSONParser.parse(bytes, limits: .unlimited) } catch {
      throw Malformed(reason: "backup is not valid: \(error)")
    }
    guard let policy = document["policy"]?.objectValue, let number = policy["type"]?.int64Value else {
      throw Malformed(reason: "backup data does not contain a valid policy")
    }
    let type = try keyType(number, of: policy)
    if try member("soft_deleted", of: .object(policy), \.boolValue) == true {
      throw Malformed(reason: "backup contains a key with soft_deleted, which would work again here")
    }
    var record = KeyRecord(type: type)
    func flag(_ name: String) throws -> Bool { try member(name, of: .object(policy), \.boolValue) ?? false }
    func int(_ name: String, in range: ClosedRange<Int64> = 0...Int64.max) throws -> Int64 {
      try integer(name, of: .object(policy), in: range)
    }
    record.isDerived = try flag("derived")
    record.isConvergent = try flag("convergent_encryption")
    record.derivation = try int("kdf", in: 0...1) == 0 && record.isDerived ? .counterMode : .hkdf
    record.convergence = try int("convergent_version", in: convergenceVersions)
    record.isExportable = try flag("exportable")
    record.allowsPlaintextBackup = try flag("allow_plaintext_backup")
    record.allowsDeletion = try flag("deletion_allowed")
    record.isImported = try flag("Imported")
    record.allowsRotationWhenImported = try flag("AllowImportedKeyRotation")
    record.refusesUnusedBindings = try flag(refusesUnusedBindings)
    record.rotationPeriod = try TimeSpan(nanoseconds: int("auto_rotate_period"))
    record.latest = try int("latest_version")
    record.minDecryption = try max(1, int("min_decryption_version"))
    record.minEncryption = try int("min_encryption_version")
    record.minAvailable = try int("min_available_version")
    record.backup = readBackupEvent(policy["backup_info"])
    try readVersions(document, policy, &record)
    // The archive must contain every version that was not trimmed.
    let lowest = max(1, record.minAvailable)
    let isComplete =
      lowest <= record.latest && record.latest <= maxVersions && record.versions.count == record.latest - lowest + 1
    let isValid =
      isComplete && record.minDecryption <= record.latest
      && (0...record.latest).contains(record.minEncryption) && (0...record.minDecryption).contains(record.minAvailable)
      && (type.supportsDerivation || !record.isDerived) && (record.isDerived || !record.isConvergent)
      && (type.isCipher || !record.isConvergent)
    if !isValid { throw Malformed(reason: "backup data does not contain a valid policy") }
    if type == .hmac, case .secret(let key)? = record.versions[record.latest]?.material { record.keySize = key.count }
    return (policy["name"]?.stringValue ?? "", record)
  }

  /// Vault and OpenBao agree on the numbers up to 9. Then OpenBao has 10 for `hmac` and 11 for XChaCha20, where Vault
  /// has 10 for managed keys and 11 for `hmac`. Only OpenBao writes `soft_deleted`, and only HMAC keys have a size.
  private static func keyType(_ number: Int64, of policy: JSONObject) throws -> KeyType {
    let isOfOpenBao = policy["soft_deleted"] != nil
    let hasSize = (policy["key_size"]?.int64Value ?? 0) > 0
    let hasTwoKeys = (policy["keys"]?.objectValue?.members ?? []).contains { version in
      guard let key = bytes(version.value["key"]), let hmacKey = bytes(version.value["hmac_key"]) else { return false }
      return key != hmacKey
    }
    if number == 10, isOfOpenBao || hasSize { return .hmac }
    if number == 11, isOfOpenBao || !hasSize && hasTwoKeys {
      throw Malformed(reason: "backup contains a key of the unsupported type xchacha20-poly1305")
    }
    guard number < 10 || !isOfOpenBao,
      let type = KeyType(number: number, parameterSet: policy["ParameterSet"]?.stringValue ?? "")
    else { throw Malformed(reason: "backup contains a key of an unsupported type") }
    return type
  }

  private static func readVersions(_ document: JSONValue, _ policy: JSONObject, _ record: inout KeyRecord) throws {
    let archive = document["archived_keys"]?["keys"]?.arrayValue ?? []
    let first = try member("archive_min_version", of: .object(policy), \.int64Value) ?? 0
    for (index, entry) in archive.enumerated() {
      let (number, overflow) = first.addingReportingOverflow(Int64(index))
      guard !overflow, number >= 1, number >= record.minAvailable, number <= record.latest else { continue }
      record.versions[number] = try readEntry(entry, record)
    }
    for member in policy["keys"]?.objectValue?.members ?? [] {
      guard let number = Int64(member.name), (1...max(1, record.latest)).contains(number) else {
        throw Malformed(reason: "backup data does not contain a valid policy")
      }
      if number < record.minAvailable { continue }
      record.versions[number] = try readEntry(member.value, record)
    }
  }

  private static func readBackupEvent(_ value: JSONValue?) -> KeyRecord.BackupEvent? {
    guard let text = value?["time"]?.stringValue, let time = Timestamp(rfc3339: text) else { return nil }
    return KeyRecord.BackupEvent(time: time, version: value?["version"]?.int64Value ?? 0)
  }

  /// Nil if the member is missing or null. A default for an unreadable one could lift a restriction or lose a key.
  private static func member<Value>(_ name: String, of object: JSONValue, _ read: (JSONValue) -> Value?) throws
    -> Value?
  {
    guard let json = object[name], !json.isNull else { return nil }
    guard let value = read(json) else { throw Malformed(reason: "backup contains an invalid value for \"\(name)\"") }
    return value
  }

  private static func integer(_ name: String, of object: JSONValue, in range: ClosedRange<Int64>) throws -> Int64 {
    try member(name, of: object) { $0.int64Value.flatMap { range.contains($0) ? $0 : nil } } ?? 0
  }

  /// An empty text stands for a missing key, too.
  private static func keyBytes(_ name: String, of entry: JSONValue) throws -> [UInt8]? {
    entry[name]?.stringValue == "" ? nil : try member(name, of: entry) { bytes($0) }
  }

  private static func bytes(_ value: JSONValue?) -> [UInt8]? {
    guard let text = value?.stringValue, !text.isEmpty else { return nil }
    return try? Base64.decode(text)
  }

  private static let unreadableVersion = Malformed(reason: "backup contains an invalid key version")

  private static func readEntry(_ entry: JSONValue, _ record: KeyRecord) throws -> KeyVersion {
    var created = Timestamp(seconds: entry["creation_time"]?.int64Value ?? 0)
    if let text = entry["time"]?.stringValue, let time = Timestamp(rfc3339: text) { created = time }
    let key = try keyBytes("key", of: entry)
    var hmacKey = try keyBytes("hmac_key", of: entry)
    let material: KeyMaterial
    switch record.type.family {
    case .cipher(_, let count), .cmac(let count):
      guard let key, key.count == count else { throw unreadableVersion }
      material = .secret(SecretBytes(copying: key))
    case .hmac:
      guard let key = key ?? hmacKey, !key.isEmpty else { throw unreadableVersion }
      material = .secret(SecretBytes(copying: key))
      // Such a key has no use for a second one, and `Transit.misreadKeys` would take it for the sign of a cipher.
      hmacKey = key
    case .pair(.ed25519): material = try readEd25519(entry, key)
    case .pair(.ecdsa(let curve)):
      guard let x = entry["ec_x"]?.numberValue?.text, let y = entry["ec_y"]?.numberValue?.text else {
        throw unreadableVersion
      }
      let numbers = AsymmetricKey.ECDSANumbers(x: x, y: y, secret: try member("ec_d", of: entry, \.numberValue)?.text)
      material = try read { () throws(CryptographyError) in try AsymmetricKey(curve, ecdsa: numbers) }
    case .pair(.rsa): material = try readRSA(entry)
    case .pair(.mlDSA), .pair(.mlKEM): material = try readPKCS8(entry, key, record.type)
    }
    var version = KeyVersion(
      created: created, hmacKey: SecretBytes(copying: hmacKey ?? []), material: material,
      convergence: try integer("convergent_version", of: entry, in: convergenceVersions))
    for certificate in try member("certificate_chain", of: entry, \.arrayValue) ?? [] {
      guard let der = bytes(certificate) else { throw unreadableVersion }
      version.certificates.append(der)
    }
    return version
  }

  private static func read(_ make: () throws(CryptographyError) -> AsymmetricKey) throws -> KeyMaterial {
    guard let material = try? KeyMaterial(make()) else { throw unreadableVersion }
    return material
  }

  private static func readEd25519(_ entry: JSONValue, _ key: [UInt8]?) throws -> KeyMaterial {
    guard let key else {
      guard let publicKey = bytes(entry["public_key"]), publicKey.count == 32 else { throw unreadableVersion }
      return .ed25519(seed: nil, publicKey: publicKey)
    }
    guard key.count == 64 else { throw unreadableVersion }
    return try read { () throws(CryptographyError) in
      try AsymmetricKey(ed25519Seed: SecretBytes(copying: key[..<32]))
    }
  }

  private static func readPKCS8(_ entry: JSONValue, _ key: [UInt8]?, _ type: KeyType) throws -> KeyMaterial {
    let material = try read { () throws(CryptographyError) in
      if let key { return try AsymmetricKey(pkcs8: SecretBytes(copying: key)) }
      guard let block = PEM.first(in: entry["public_key"]?.stringValue ?? "") else { throw .malformedKey }
      return try AsymmetricKey(subjectPublicKeyInfo: block.bytes)
    }
    guard let kind = try? material.asymmetricKey()?.kind, type.family == .pair(kind) else { throw unreadableVersion }
    return material
  }

  private static func readRSA(_ entry: JSONValue) throws -> KeyMaterial {
    let privateKey = entry["rsa_key"].flatMap { $0.isNull ? JSONValue?.none : $0 }
    let publicKey = privateKey ?? entry["rsa_public_key"]
    guard let modulus = publicKey?["N"]?.numberValue?.text, let exponent = publicKey?["E"]?.numberValue?.text else {
      throw unreadableVersion
    }
    var numbers = AsymmetricKey.RSANumbers(modulus: modulus, exponent: exponent, secret: nil)
    if let privateKey {
      guard let secret = privateKey["D"]?.numberValue?.text else { throw unreadableVersion }
      let primes = privateKey["Primes"]?.arrayValue ?? []
      numbers.secret = .init(exponent: secret, primes: primes.compactMap { $0.numberValue?.text })
    }
    return try read { () throws(CryptographyError) in try AsymmetricKey(rsa: numbers) }
  }
}
