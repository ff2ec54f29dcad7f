internal import Primitives
internal import Protobuf
package import SecretMemory
internal import VaultRecords

/// The entries of a Vault without their "seal wrapping": Vault Enterprise lets its KMS encrypt the keyring and other
/// important entries a second time. Such an entry is a protobuf message and the letter `s`.
///
/// Only for entries of the barrier, because others can end with this letter by chance.
package struct SealWrappedEntries: EntrySource {
  private let source: any EntrySource
  private let unwrap: @Sendable (WrappedKey) throws -> SecretBytes

  package init(_ source: any EntrySource, unwrap: @escaping @Sendable (WrappedKey) throws -> SecretBytes) {
    self.source = source
    self.unwrap = unwrap
  }

  package var count: Int? { source.count }
  package func value(_ path: String) throws -> [UInt8]? { try source.value(path).map { try unwrapped($0) } }
  package func forEach(below prefix: String, _ body: (String, [UInt8]) throws -> Void) throws {
    try source.forEach(below: prefix) { path, record in try body(path, try unwrapped(record)) }
  }

  private func unwrapped(_ record: [UInt8]) throws -> [UInt8] {
    // An entry of the barrier begins with the highest byte of its term, and no message begins with 0.
    guard record.first != 0, record.last == UInt8(ascii: "s"), let message = try? ProtobufMessage(record.dropLast())
    else { return record }
    // Field 4 says whether it is encrypted. Newer versions have a field of its own for the plaintext.
    guard message.bool(4) else { return Array(message.bytes(7) ?? message.bytes(1) ?? []) }
    return try unwrap(try WrappedKey(Array(record.dropLast()))).withBytes { Array($0) }
  }
}
