internal import Primitives

/// `seal "pkcs11"`: a key in a hardware security module.
package struct PKCS11SealStanza: Sendable, Equatable {
  /// The path of the vendor's library.
  package var library: String
  package var slot: UInt64?
  /// Empty if the slot is set.
  package var tokenLabel = ""
  /// Never log it.
  package var pin: String
  package var keyLabel = ""
  package var keyID: [UInt8] = []
  /// As PKCS #11 numbers mechanisms, with `0x` or decimal; empty for the best one of the module.
  package var mechanism = ""
  package var oaepHash = "sha256"
  package var generatesKey = false
}

extension RemoteSealReader {
  /// The mechanisms that the seal can use.
  private static let mechanisms: [(number: UInt64, name: String)] = [
    (0x1087, "CKM_AES_GCM"), (0x1085, "CKM_AES_CBC_PAD"), (0x9, "CKM_RSA_PKCS_OAEP"),
  ]

  func pkcs11(_ stanza: Stanza) throws(ConfigurationError) -> PKCS11SealStanza {
    let keys = Self.pkcs11Keys
    var seal = PKCS11SealStanza(
      library: try required(stanza, "lib", "VAULT_HSM_LIB", keys),
      pin: try required(stanza, "pin", "VAULT_HSM_PIN", keys))
    if let text = try overridden(stanza, "slot", "VAULT_HSM_SLOT") {
      guard let slot = Self.number(text) else { throw stanza.error("\"slot\" must be a number", at: "slot") }
      seal.slot = slot
    }
    seal.tokenLabel = try overridden(stanza, "token_label", "VAULT_HSM_TOKEN_LABEL") ?? ""
    if prefersStanza {
      // A variable must not name the token in the other way than the stanza does.
      let hasSlot = try text(stanza, "slot") != nil
      let hasLabel = try text(stanza, "token_label") != nil
      if hasSlot && !hasLabel { seal.tokenLabel = "" }
      if hasLabel && !hasSlot { seal.slot = nil }
    }
    if (seal.slot == nil) == seal.tokenLabel.isEmpty {
      throw stanza.error("set either \"slot\" or \"token_label\"")
    }
    seal.keyLabel = try overridden(stanza, "key_label", "VAULT_HSM_KEY_LABEL") ?? ""
    if let text = try overridden(stanza, "key_id", "VAULT_HSM_KEY_ID") {
      guard let id = Hex.decode(text.hasPrefix("0x") ? String(text.dropFirst(2)) : text) else {
        throw stanza.error("\"key_id\" must be hexadecimal", at: "key_id")
      }
      seal.keyID = id
    }
    if seal.keyLabel.isEmpty && seal.keyID.isEmpty { throw stanza.error("\"key_label\" or \"key_id\" is required") }
    if let text = try overridden(stanza, "mechanism", "VAULT_HSM_MECHANISM") {
      let named = Self.mechanisms.first { $0.name == text.uppercased() || $0.name == "CKM_" + text.uppercased() }
      guard let number = named?.number ?? Self.number(text), Self.mechanisms.contains(where: { $0.number == number })
      else {
        let names = Self.mechanisms.map { "0x\(String($0.number, radix: 16)) (\($0.name))" }.joined(separator: ", ")
        throw stanza.error("\"mechanism\" must be one of \(names)", at: "mechanism")
      }
      seal.mechanism = String(number)
    }
    if let hash = try overridden(stanza, "rsa_oaep_hash", "VAULT_HSM_RSA_OAEP_HASH") {
      guard ["sha1", "sha224", "sha256", "sha384", "sha512"].contains(where: { $0 == hash.lowercased() }) else {
        throw stanza.error("\"rsa_oaep_hash\" must be sha1, sha224, sha256, sha384 or sha512", at: "rsa_oaep_hash")
      }
      seal.oaepHash = hash.lowercased()
    }
    let generatesKey = try stanza.bool("generate_key")
    seal.generatesKey = choose(generatesKey, or: try flag("VAULT_HSM_GENERATE_KEY")) ?? false
    return seal
  }

  /// Decimal, or hexadecimal with `0x`.
  private static func number(_ text: String) -> UInt64? {
    text.hasPrefix("0x") ? UInt64(text.dropFirst(2), radix: 16) : UInt64(text)
  }

  static let pkcs11Keys = keySupport(
    used: SealReader.automaticKeys,
    [
      "lib": "The path of the PKCS #11 library of the HSM. Required. Variable: `VAULT_HSM_LIB`.",
      "slot": "The number of the slot. Set this or `token_label`. Variable: `VAULT_HSM_SLOT`.",
      "token_label": "The label of the token. Variable: `VAULT_HSM_TOKEN_LABEL`.",
      "pin": """
      The user's PIN. Required. After a wrong one, the server does not retry until it restarts, because the HSM \
      would lock the PIN. Variable: `VAULT_HSM_PIN`.
      """,
      "key_label": """
      The label of the key. Set this, `key_id` or both. Another key needs a seal migration, with a stanza for \
      each key: changing only this leaves the server sealed. Variable: `VAULT_HSM_KEY_LABEL`.
      """,
      "key_id": "The ID of the key, in hexadecimal. Variable: `VAULT_HSM_KEY_ID`.",
      "mechanism": """
      `CKM_AES_GCM` (`0x1087`), `CKM_AES_CBC_PAD` (`0x1085`) or `CKM_RSA_PKCS_OAEP` (`0x9`), by name or number. \
      The first two need an AES key, which `generate_key` creates, and the last an RSA key pair. Default: AES-GCM \
      if the module has it, or else AES-CBC. Variable: `VAULT_HSM_MECHANISM`.
      """,
      "rsa_oaep_hash":
        """
      `sha1`, `sha224`, `sha256`, `sha384` or `sha512`. SoftHSM needs `sha1`. Default: `sha256`. Variable: \
      `VAULT_HSM_RSA_OAEP_HASH`.
      """,
      "generate_key": "Creates the key if it does not exist. Default: `false`. Variable: `VAULT_HSM_GENERATE_KEY`.",
    ],
    withoutEffect: [
      (
        "the root key is authenticated without an HMAC key of the module",
        ["hmac_key_label", "default_hmac_key_label", "hmac_key_id", "hmac_mechanism"]
      ),
      (
        "each call has its own session, which is read-write if the module needs that",
        ["force_rw_session", "max_parallel"]
      ),
      ("the module encrypts with RSA itself", ["rsa_encrypt_local"]),
      ("only the key named by \"key_label\" and \"key_id\" is used", ["default_key_label"]),
    ])
}
