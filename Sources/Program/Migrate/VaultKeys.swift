internal import CommandFramework
internal import Kernel
internal import Primitives
internal import SecretMemory
internal import VaultData
internal import VaultRecords

/// The keys of a Vault, and what the new node needs to be unsealed as before.
struct VaultKeys {
  /// The data that they open.
  let vault: OpenedVault
  let destination: Migration.Keys
  let seals: ConfiguredSeals

  /// Asks for the unseal keys, or uses the KMS in the configuration of `-config`.
  init(_ source: VaultSource, _ call: Invocation) throws {
    try self.init(source, shares: { try Self.read($0, call) }, seals: { try VaultKMS.seals($0, of: $1, call) })
  }

  /// - Parameters:
  ///   - shares: returns the unseal keys.
  ///   - configured: returns the seals of the configuration for a Vault that a KMS of this type unseals.
  init(
    _ source: VaultSource, shares: (SealDescription) throws -> [SecretBytes],
    seals configured: (_ type: String, SourceProgram) throws -> ConfiguredSeals
  ) throws {
    let seal = try OpenedVault.seal(of: source.entries)
    let wrapped = try OpenedVault.wrappedRootKey(of: source.entries)
    let program = try SourceProgram(of: source.entries)
    guard seal.isShamir else {
      let kms = try VaultKMS(seal.type, try configured(seal.type, program), of: program)
      let rootKey = try OpenedVault.rootKey(in: try kms.unwrap(wrapped))
      try Self.checkSums(of: source) { try? kms.unwrap($0) }
      vault = try OpenedVault(SealWrappedEntries(source.entries) { try kms.unwrap($0) }, rootKey: rootKey)
      seals = kms.seals
      destination = try Self.recovery(source, kms)
      return
    }
    seals = SealParts.shamir
    let key = try seal.combine(try shares(seal))
    guard let unwrapped = OpenedVault.unwrap(wrapped, with: key) else {
      throw VaultDataError.wrongKeys("the unseal keys are wrong: they do not open this \(program)")
    }
    try Self.checkSums(of: source) { OpenedVault.unwrap($0, with: key) }
    vault = try OpenedVault(source.entries, rootKey: try OpenedVault.rootKey(in: unwrapped))
    destination = .shares(key, ShareConfiguration(shares: seal.shares, threshold: seal.threshold))
  }

  /// Compares the checksums of a snapshot with their copy that the seal has wrapped.
  private static func checkSums(of source: VaultSource, unwrap: (WrappedKey) -> SecretBytes?) throws {
    guard let sums = source.sums, let opened = unwrap(try WrappedKey(sums.sealed)) else { return }
    if lines(opened.withBytes { Array($0) }) == lines(sums.plain) { return }
    throw VaultDataError.damaged("the snapshot was changed: its checksums are not those that the server has written")
  }

  /// Vault writes the plain and the sealed list of checksums each in a random order.
  private static func lines(_ sums: [UInt8]) -> [ArraySlice<UInt8>] {
    sums.split(separator: UInt8(ascii: "\n")).sorted { $0.lexicographicallyPrecedes($1) }
  }

  /// People keep their recovery keys.
  private static func recovery(_ source: VaultSource, _ kms: VaultKMS) throws -> Migration.Keys {
    guard let stored = try source.entries.value("core/recovery-key"),
      let configuration = try source.entries.value("core/recovery-config")
    else { return .seals(recoveryKey: nil, nil) }
    let shares = try SealDescription(configuration)
    return .seals(
      recoveryKey: try kms.unwrap(try WrappedKey(stored)),
      ShareConfiguration(shares: shares.shares, threshold: shares.threshold))
  }

  /// Asks for as many keys as the Vault needs. Without a terminal, reads one a line.
  private static func read(_ seal: SealDescription, _ call: Invocation) throws -> [SecretBytes] {
    var keys: [SecretBytes] = []
    while keys.count < seal.threshold {
      if call.environment.isInputTerminal {
        let prompt = "Unseal key \(keys.count + 1) of \(seal.threshold) (will be hidden): "
        call.environment.writeErrorBytes(Array(prompt.utf8))
      }
      guard let line = call.environment.readLine(true) else { break }
      let text = line.trimmingWhitespace()
      if !text.isEmpty { keys.append(try SealDescription.key(text)) }
    }
    return keys
  }
}
