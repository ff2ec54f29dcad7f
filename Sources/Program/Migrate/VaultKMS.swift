internal import AWSKMSSeal
internal import AzureKeyVaultSeal
internal import CommandFramework
internal import GCPCKMSSeal
internal import Kernel
internal import PKCS11Seal
internal import Primitives
internal import SealAPI
internal import SecretMemory
internal import ServerConfiguration
internal import StaticSeal
internal import TransitSeal
internal import VaultData
internal import VaultRecords

/// The KMS that unseals a Vault, as the new server's configuration describes it.
struct VaultKMS: Sendable {
  /// All seals of the configuration, which wrap the new root key.
  let seals: ConfiguredSeals
  private let seal: any Seal
  /// Vault lets variables override its stanza, so this may be the seal that has its key.
  private let overridden: (any Seal)?
  private let program: SourceProgram

  /// - Parameter type: the one in the Vault's data.
  init(_ type: String, _ seals: ConfiguredSeals, of program: SourceProgram) throws {
    self.program = program
    self.seals = seals
    guard let named = (seals.automatic + seals.disabled).first(where: { $0.seal.type == type }) else {
      throw VaultDataError.unsupported(
        "the configuration has no seal of the type \(type), which unseals this \(program)")
    }
    seal = named.seal
    overridden = named.overridden
  }

  /// The seals in the configuration that the command names.
  static func seals(_ type: String, of program: SourceProgram, _ call: Invocation) throws -> ConfiguredSeals {
    let paths = call[ServerCommand.config]
    guard !paths.isEmpty else {
      throw VaultDataError.unsupported(
        "a KMS (\(type)) unseals this \(program): name the new server's configuration with the same seal stanza "
          + "using -config. Recovery keys cannot decrypt anything")
    }
    let variables = call.environment.variables
    let reader = ConfigurationReader(environment: variables)
    return try ConfiguredServer(
      configuration: try reader.read(paths: paths), environment: variables, http: call.environment.http,
      reloadConfiguration: { try reader.read(paths: paths) }
    ).seals()
  }

  func unwrap(_ wrapped: WrappedKey) throws -> SecretBytes {
    if wrapped.wrappedKey.isEmpty { return try decrypt(wrapped.ciphertext, of: wrapped) }
    // The KMS has encrypted a key for the value.
    if let value = wrapped.unwrap(with: try decrypt(wrapped.wrappedKey, of: wrapped)) { return value }
    throw VaultDataError.wrongKeys("the KMS has decrypted another key than the one of this \(program)")
  }

  private func decrypt(_ ciphertext: [UInt8], of wrapped: WrappedKey) throws -> SecretBytes {
    do { return try decrypt(ciphertext, of: wrapped, with: seal) } catch {
      guard let overridden, let value = try? decrypt(ciphertext, of: wrapped, with: overridden) else { throw error }
      return value
    }
  }

  private func decrypt(_ ciphertext: [UInt8], of wrapped: WrappedKey, with seal: any Seal) throws -> SecretBytes {
    switch seal {
    case let seal as TransitSeal: return try seal.decrypt(String(decoding: ciphertext, as: UTF8.self))
    case let seal as AWSKMSSeal: return try seal.decrypt(Base64.encode(ciphertext))
    case let seal as GCPCKMSSeal: return try seal.decrypt(Base64.encode(ciphertext))
    case let seal as AzureKeyVaultSeal:
      // Older versions have stored the text that Azure returned, not its bytes.
      let text = String(decoding: ciphertext, as: UTF8.self)
      let bytes = (try? Base64.decode(text, alphabet: .url, padded: false)) ?? ciphertext
      return try seal.decrypt(Base64.encode(bytes, alphabet: .url, padded: false), keyVersion: wrapped.keyID)
    case let seal as PKCS11Seal:
      // No public document says what such an HMAC covers, or how an HSM encrypts a key for a value.
      guard !wrapped.hasHMAC, wrapped.wrappedKey.isEmpty else { throw unreadable("this mechanism of an HSM") }
      return try seal.decrypt(ciphertext, nonce: wrapped.nonce)
    case let seal as StaticSeal: return try seal.decrypt(ciphertext, nonce: wrapped.nonce, keyID: wrapped.keyID)
    case let seal as UnreadySeal: throw seal.reason
    default: throw unreadable("the seal \(seal.type)")
    }
  }

  private func unreadable(_ what: String) -> VaultDataError {
    .unsupported(
      "data behind \(what) cannot be read. Change \(program) to unseal keys "
        + "(\(program.command) operator unseal -migrate), and take another snapshot")
  }
}
