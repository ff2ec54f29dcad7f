internal import Cryptography
package import JSONText
internal import Primitives
package import Protobuf
package import SecretMemory
package import VaultRecords

/// The decrypted data of a Vault.
package struct OpenedVault: VaultEntries {
  package let source: any EntrySource
  package let keyring: VaultKeyring
  package let program: SourceProgram
  /// All paths of entries are relative to it.
  private var top: String = ""

  /// - Parameter rootKey: the result of `rootKey(_:unwrappedBy:)`.
  package init(_ source: any EntrySource, rootKey: SecretBytes) throws {
    self.source = source
    guard let record = try source.value(VaultKeyring.path) else { throw Self.foreign }
    keyring = try VaultKeyring(record, rootKey: rootKey)
    program = try SourceProgram(of: source)
  }

  private static let foreign = VaultDataError.damaged("this is not the data of an initialised Vault or OpenBao")

  package static func seal(of source: any EntrySource) throws -> SealDescription {
    guard let record = try source.value(SealDescription.path) else { throw foreign }
    return try SealDescription(record)
  }

  // MARK: The root key

  package static func wrappedRootKey(of source: any EntrySource) throws -> WrappedKey {
    guard let record = try source.value("core/hsm/barrier-unseal-keys") else { throw foreign }
    return try WrappedKey(record)
  }

  /// Decrypts a value that a Shamir seal has wrapped. Nil if the key is wrong.
  package static func unwrap(_ wrapped: WrappedKey, with key: SecretBytes) -> SecretBytes? {
    guard wrapped.ciphertext.count > AESGCM.nonceBytes, let cipher = try? AESGCM(key: key) else { return nil }
    return try? cipher.openSecret(
      wrapped.ciphertext[AESGCM.nonceBytes...], nonce: Array(wrapped.ciphertext[..<AESGCM.nonceBytes]))
  }

  /// The root key in what a seal has unwrapped: a JSON list with one text in base64.
  package static func rootKey(in unwrapped: SecretBytes) throws(VaultDataError) -> SecretBytes {
    guard let list = try? JSONParser.parse(unwrapped.withBytes { Array($0) }).arrayValue, list.count == 1,
      let key = list[0].stringValue.flatMap({ try? Base64.decode($0) })
    else { throw .damaged("the seal has unwrapped something that is not a root key") }
    return SecretBytes(copying: key)
  }

  // MARK: Entries

  /// The data in a folder that has the layout of a whole Vault, such as that of a namespace.
  package func below(_ folder: String) -> OpenedVault {
    var part = self
    part.top += folder
    return part
  }

  package func value(_ path: String) throws -> [UInt8]? {
    guard let record = try source.value(top + path) else { return nil }
    return try open(record, top + path)
  }

  /// Visits all entries below a folder, with the rest of their path.
  package func forEach(below folder: String, _ body: (_ name: String, _ value: [UInt8]) throws -> Void) throws {
    try forEachLazily(below: folder) { name, value in try body(name, try value()) }
  }

  /// Like `forEach`, but decrypts only the values for which `body` asks.
  package func forEachLazily(
    below folder: String, _ body: (_ name: String, _ value: () throws -> [UInt8]) throws -> Void
  ) throws {
    let folder = top + folder
    try source.forEach(below: folder) { path, record in
      try body(String(Substring(path.utf8.dropFirst(folder.utf8.count)))) { try open(record, path) }
    }
  }

  package func count(below folder: String) throws -> Int {
    var count = 0
    try source.forEach(below: top + folder) { _, _ in count += 1 }
    return count
  }

  private func open(_ record: [UInt8], _ path: String) throws(VaultDataError) -> [UInt8] {
    if record.isEmpty { return [] }
    // The file storage loses a slash at the end of a path, but the value is bound to it.
    if let value = keyring.open(record, path: path) ?? keyring.open(record, path: path + "/") { return value }
    throw .damaged("the entry \(path) is damaged, or the data was mixed from several servers")
  }

  // MARK: Formats

  /// A value in JSON. Vault compresses its tables.
  package func json(_ path: String) throws -> JSONValue? {
    guard let value = try value(path) else { return nil }
    return try VaultJSON.parse(try Compression.unpack(value, at: path), path)
  }

  package func text(_ path: String) throws -> String? {
    try value(path).map { String(decoding: $0, as: UTF8.self) }
  }

  /// A value that Vault packs together with others.
  package static func packed(_ value: [UInt8], _ path: String) throws -> ProtobufMessage {
    try ProtobufMessage(try Compression.unpack(value, at: path))
  }
}
