package import Primitives
internal import SecretMemory

/// A snapshot whose checksums are verified and, if a key for it was available, whose contents are verified too.
package struct VerifiedSnapshot: Sendable {
  let contents: SnapshotContents
  /// The snapshot's root key. Nil if no key was available, so that only the checksums were verified.
  let rootKey: SecretBytes?

  /// Reads a snapshot and verifies it as far as `keys` allow.
  /// - Parameter needsKey: true to refuse a snapshot that `keys` cannot open, even if people could enter its unseal
  ///   keys later.
  /// - Throws: `DamagedSnapshot`, `WrongSnapshotKey`, and the errors of the source and of the seals.
  package init(_ file: ByteSource, keys: SnapshotKeys, needsKey: Bool) throws {
    contents = try SnapshotContents(file)
    guard let configuration = contents.sealConfiguration.flatMap({ try? SealConfiguration(bytes: $0) }) else {
      throw DamagedSnapshot("it contains no readable seal configuration")
    }
    rootKey = try keys.rootKey(of: configuration)
    guard let rootKey else {
      if needsKey { throw WrongSnapshotKey(description: "it needs another kind of key") }
      return
    }
    guard try contents.verify(rootKey: rootKey) else { throw DamagedSnapshot("its keyring cannot be decrypted") }
  }

  package var time: Timestamp? { contents.time }
  package var clusterID: String? { contents.clusterID }
  package var author: SnapshotAuthor? { contents.author }
  package var values: Int { contents.count }
}
