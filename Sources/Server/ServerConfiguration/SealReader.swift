internal import HCL
internal import Primitives

/// Reads `seal` stanzas.
struct SealReader {
  let environment: StringMap<String>
  var warnings: [String] = []

  init(environment: StringMap<String>) { self.environment = environment }

  mutating func seals(_ stanzas: [Stanza]) throws(ConfigurationError) -> [SealStanza] {
    var seals: [SealStanza] = []
    for stanza in try stanzas + fromEnvironment(unless: !stanzas.isEmpty) {
      let seal: SealStanza
      let sharesType = stanzas.filter { ($0.labels.first ?? "") == (stanza.labels.first ?? "") }.count > 1
      do throws(ConfigurationError) { seal = try self.seal(stanza, sharesType: sharesType) } catch {
        throw stanza.file.isEmpty ? ConfigurationError(message: "VAULT_SEAL_TYPE: \(error.message)") : error
      }
      if seals.contains(where: { $0.name == seal.name }) {
        throw stanza.error("duplicate seal \"\(seal.name)\": set a unique \"name\"")
      }
      let enabled = (seals + [seal]).filter { !$0.isDisabled }
      if enabled.count > 1 && enabled.contains(where: { $0.kind == .shamir }) {
        throw stanza.error("\"shamir\" cannot be combined with other seals: disable \"shamir\" or the other seals")
      }
      seals.append(seal)
    }
    // Sorting keeps the order of the stanzas among seals with the same priority.
    return seals.enumerated().sorted { ($0.element.priority, $0.offset) < ($1.element.priority, $1.offset) }
      .map(\.element)
  }

  /// `VAULT_SEAL_TYPE` stands for a stanza whose keys are all in the environment.
  private func fromEnvironment(unless hasStanzas: Bool) throws(ConfigurationError) -> [Stanza] {
    guard !hasStanzas, let type = environment["VAULT_SEAL_TYPE"], !type.isEmpty, type != "shamir" else { return [] }
    let block = HCLBlock(labels: [type], body: HCLBody(), line: 1, column: 1)
    return [Stanza(file: "", name: "seal", block: block)]
  }

  /// - Parameter sharesType: whether another stanza has the same type. A variable would then give both the same key, so
  ///   it only completes the stanza.
  private mutating func seal(_ stanza: Stanza, sharesType: Bool) throws(ConfigurationError) -> SealStanza {
    let type = stanza.labels.first ?? ""
    warnings += try stanza.checkKeys(try Self.keys(stanza))
    let overriding = RemoteSealReader(environment: environment, prefersStanza: false)
    let completing = RemoteSealReader(environment: environment, prefersStanza: sharesType)
    let overridden = try? Self.kind(stanza, overriding)
    var seal: SealStanza
    do throws(ConfigurationError) { seal = SealStanza(name: type, kind: try Self.kind(stanza, completing)) } catch {
      guard let overridden else { throw error }
      warnings.append("\(error). Until that is corrected, environment variables override this seal's stanza")
      seal = SealStanza(name: type, kind: overridden)
    }
    if overridden != seal.kind { seal.overridden = overridden }
    seal.isDisabled = try stanza.bool("disabled") ?? false
    if type != "shamir" { seal.priority = try stanza.int("priority", in: 1...1000) ?? 1 }
    if let name = try stanza.string("name") {
      if name.isEmpty { throw stanza.error("the name must not be empty", at: "name") }
      seal.name = name
    }
    return seal
  }

  private static func keys(_ stanza: Stanza) throws(ConfigurationError) -> StringMap<KeySupport> {
    switch stanza.labels.first ?? "" {
    case "shamir": return shamirKeys
    case "static": return staticKeys
    case "transit": return RemoteSealReader.transitKeys
    case "awskms": return RemoteSealReader.awsKMSKeys
    case "gcpckms": return RemoteSealReader.gcpCKMSKeys
    case "azurekeyvault": return RemoteSealReader.azureKeyVaultKeys
    case "pkcs11": return RemoteSealReader.pkcs11Keys
    case "alicloudkms", "ocikms", "kmip": throw stanza.error("this seal is not supported yet: use \(types)")
    default: throw stanza.error("unknown seal: use \(types)")
    }
  }

  private static func kind(_ stanza: Stanza, _ reader: RemoteSealReader) throws(ConfigurationError) -> SealStanza.Kind {
    switch stanza.labels.first ?? "" {
    case "shamir": return .shamir
    case "static": return try staticKey(stanza, reader)
    case "transit": return .transit(try reader.transit(stanza))
    case "awskms": return .awsKMS(try reader.awsKMS(stanza))
    case "gcpckms": return .gcpCKMS(try reader.gcpCKMS(stanza))
    case "azurekeyvault": return .azureKeyVault(try reader.azureKeyVault(stanza))
    case "pkcs11": return .pkcs11(try reader.pkcs11(stanza))
    default: throw stanza.error("unknown seal: use \(types)")
    }
  }

  private static func staticKey(
    _ stanza: Stanza, _ reader: RemoteSealReader
  ) throws(ConfigurationError) -> SealStanza.Kind {
    func value(_ key: String) throws(ConfigurationError) -> String? {
      let configured = try stanza.string(key)
      return try reader.overridden(stanza, key, "VAULT_STATIC_SEAL_" + key.uppercased()) ?? configured
    }
    guard let id = try value("current_key_id") else {
      throw stanza.error("\"current_key_id\" is required\(stanza.unknownKeys(Self.staticKeys))")
    }
    guard let key = try value("current_key") else {
      throw stanza.error("\"current_key\" is required\(stanza.unknownKeys(Self.staticKeys))")
    }
    let previousID = try value("previous_key_id")
    let previousKey = try value("previous_key")
    if (previousID == nil) != (previousKey == nil) {
      throw stanza.error(
        "\"previous_key\" and \"previous_key_id\" must be set together",
        at: previousID == nil ? "previous_key" : "previous_key_id")
    }
    if previousID == id {
      throw stanza.error("\"previous_key_id\" must differ from \"current_key_id\"", at: "previous_key_id")
    }
    for (name, text) in [("current_key", key), ("previous_key", previousKey ?? "")]
    where text.hasPrefix(KeyInSecret.scheme) && KeyInSecret(text) == nil {
      throw stanza.error("\"\(name)\" must have the form kubernetes://SECRET/KEY", at: name)
    }
    return .staticKey(
      currentKeyID: id, currentKey: key, previousKeyID: previousID ?? "", previousKey: previousKey ?? "")
  }

  private static let types =
    "\"shamir\", \"static\", \"transit\", \"awskms\", \"gcpckms\", \"azurekeyvault\" or \"pkcs11\""
  private static let commonKeys: StringMap<String> = [
    "disabled": "Marks the old seal when the node changes to another one. Default: `false`.",
    "name": "Tells seals of the same type apart. Default: the type.",
  ]
  static let automaticKeys = commonKeys.merging(
    ["priority": "The order in which the node tries its seals, from 1 (first) to 1000. Default: 1."]) { $1 }
  static let shamirKeys = keySupport(
    used: commonKeys, withoutEffect: [("people unseal with these keys", ["priority"])])
  static let staticKeys = keySupport(
    used: automaticKeys,
    [
      "current_key": """
      The key of 32 bytes: `file://PATH`, `env://NAME`, `kubernetes://SECRET/KEY`, or the key itself. A Secret \
      is read whenever the key is needed, so it cannot unseal while the API server is down. Required. Variable: \
      `VAULT_STATIC_SEAL_CURRENT_KEY`.
      """,
      "current_key_id": "A name for `current_key`, which changes with the key. Required. "
        + "Variable: `VAULT_STATIC_SEAL_CURRENT_KEY_ID`.",
      "previous_key": "The former key, while the key is being replaced. Variable: `VAULT_STATIC_SEAL_PREVIOUS_KEY`.",
      "previous_key_id": "The name of `previous_key`. Variable: `VAULT_STATIC_SEAL_PREVIOUS_KEY_ID`.",
    ])
}
