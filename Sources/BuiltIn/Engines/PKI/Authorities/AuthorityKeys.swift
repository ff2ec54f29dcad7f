internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// A key for an authority: a new one, which is not stored yet, or one of this mount.
struct KeyChoice: Sendable {
  let key: AsymmetricKey
  var entry: AuthorityKey
  let isNew: Bool
  /// Whether the response contains the private key.
  let isExported: Bool
}

extension PKIMount {
  /// Generates or finds the key for a request.
  /// - Parameter kind: `internal`, `exported`, `existing` or `kms`.
  func chooseKey(_ call: Call, kind: String) throws -> KeyChoice {
    switch kind {
    case "internal", "exported": break
    case "existing", "kms":
      if call.has(AuthorityFields.keyType) || call.has(AuthorityFields.keyBits) {
        throw EngineError.invalid(
          "invalid parameter for the kms/existing path parameter, key_type nor key_bits arguments can be set in this "
            + "mode")
      }
      if kind == "kms" { throw Self.noManagedKeys }
      return try existingKey(try call[AuthorityFields.key] ?? "default")
    default:
      throw EngineError.invalid(
        "the \"exported\" path parameter must be \"internal\", \"existing\", exported\" or \"kms\"")
    }
    let type = try call[AuthorityFields.keyType] ?? "rsa"
    if type == "any" { throw EngineError.invalid("unknown key type: any") }
    let bits = try call[AuthorityFields.signatureBits] ?? 0
    guard KeyKind.types.contains(type), type != "rsa" || [0, 256, 384, 512].contains(bits) else {
      throw EngineError.invalid("unsupported hash signature algorithm for keyType \(type): \(bits)")
    }
    let keyKind = try KeyKind.of(type: type, bits: try call[AuthorityFields.keyBits] ?? 0)
    return try newKey(keyKind, name: try call[AuthorityFields.keyName] ?? "", isExported: kind == "exported")
  }

  static let noManagedKeys = EngineError.invalid("managed keys (kms) are not supported; use internal or exported")

  /// - Parameter name: checked before the key is generated, which can take long.
  func newKey(_ kind: AsymmetricKey.Kind, name: String, isExported: Bool) throws -> KeyChoice {
    try authorities().checkNew(keyName: name)
    let key = try Self.generate(kind)
    let entry = AuthorityKey(id: context.random.uuid(), name: name, publicKey: try key.subjectPublicKeyInfo())
    return KeyChoice(key: key, entry: entry, isNew: true, isExported: isExported)
  }

  private func existingKey(_ reference: String) throws -> KeyChoice {
    let entry: AuthorityKey
    do throws(EngineError) { entry = try authoritiesOrError().key(reference) } catch {
      throw EngineError.invalid("failed to lookup public key from existing key: \(error)")
    }
    return KeyChoice(key: try privateKey(entry.id), entry: entry, isNew: false, isExported: false)
  }

  private func authoritiesOrError() throws(EngineError) -> Authorities {
    do { return try authorities() } catch { throw EngineError(status: 500, messages: ["the keys cannot be read"]) }
  }

  /// Stores a new key with the other changes of a transaction.
  static func store(_ choice: KeyChoice, _ authorities: inout Authorities, _ transaction: inout Transaction) throws {
    if !choice.isNew { return }
    try authorities.checkNew(keyName: choice.entry.name)
    authorities.keys.append(choice.entry)
    if authorities.defaultKey.isEmpty { authorities.defaultKey = choice.entry.id }
    transaction.put(privateKeyKey(choice.entry.id), try choice.key.pkcs8().withBytes { Array($0) })
  }
}

extension Authorities {
  func checkNew(keyName name: String) throws(EngineError) {
    try Self.check(name, "key")
    if !name.isEmpty, keys.contains(where: { $0.name == name }) { throw .invalid("key name already in use") }
  }

  /// - Parameter id: the issuer that may already have this name.
  func checkNew(issuerName name: String, for id: String = "") throws(EngineError) {
    try Self.check(name, "issuer")
    if !name.isEmpty, issuers.contains(where: { $0.name == name && $0.id != id }) {
      throw .invalid("issuer name already in use")
    }
  }

  private static func check(_ name: String, _ kind: String) throws(EngineError) {
    if name == "default" { throw .invalid("reserved keyword 'default' can not be used as \(kind) name") }
    func isWord(_ c: UInt8) -> Bool { c == UInt8(ascii: "_") || HostName.isLabel([c]) }
    let isValid =
      name.isEmpty
      || (name.utf8.first.map(isWord) ?? false) && (name.utf8.last.map(isWord) ?? false)
        && name.utf8.allSatisfy { isWord($0) || "-.".utf8.contains($0) }
    if !isValid { throw .invalid("\(kind) name contained invalid characters") }
  }
}
