internal import Cryptography
internal import Primitives
internal import SecretMemory

/// The hashes in the labels and annotations of Secrets. They must be equal to those of the External Secrets Operator,
/// so that a Secret that changes its operator is not written again.
package enum DataHash {
  /// Of the data as Go prints it: `map[key:[107 101 121]]`.
  static func ofData(_ data: SecretData) -> String {
    let digest = IncrementalDigest(.sha3x224)
    digest.update("map[".utf8)
    for (index, entry) in data.sorted(by: { $0.key < $1.key }).enumerated() {
      digest.update("\(index == 0 ? "" : " ")\(entry.key):[".utf8)
      entry.value.withBytes { bytes in
        var text = ByteBuffer(reserving: 4 * bytes.count)
        for (index, byte) in bytes.enumerated() {
          if index > 0 { text.append(UInt8(ascii: " ")) }
          text.append(decimal: Int64(byte))
        }
        digest.update(text.bytes)
      }
      digest.update("]".utf8)
    }
    digest.update("]".utf8)
    return Hex.encode(digest.finish())
  }

  /// Marks the Secrets of an ExternalSecret.
  static func ofOwner(namespace: String, name: String) -> String { digest("\(namespace)/\(name)") }

  static func digest(_ text: String) -> String { Hex.encode(HashFunction.sha3x224.digest(of: text.utf8)) }
}

/// `map[a:1 b:2]`
enum GoMapText {
  static func text(_ values: StringMap<String>) -> String {
    "map[" + values.sorted { $0.key < $1.key }.map { "\($0.key):\($0.value)" }.joined(separator: " ") + "]"
  }
}
