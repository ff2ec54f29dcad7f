internal import Cryptography
internal import Primitives
internal import SecretMemory
internal import TemplateFunctions

/// The hashes in the labels and annotations of Secrets, and in the status of resources. They must be equal to those of
/// the External Secrets Operator, which otherwise writes a Secret again, and generates new values for it.
package enum DataHash {
  enum Algorithm {
    case sha3
    /// Of the External Secrets Operator up to 0.16.
    case md5

    /// The algorithm of the operator that can get the resource back.
    /// - Parameters:
    ///   - hash: one that the resource or its Secret has now.
    ///   - apiVersion: of the resource. A cluster without `v1` has the CRDs of such an older release.
    init(of hash: String?, apiVersion: String = "") {
      let isOlder = hash.map { $0.utf8.count == 32 } ?? apiVersion.hasSuffix("/v1beta1")
      self = isOlder ? .md5 : .sha3
    }
  }

  /// Of the data as Go prints it: `map[key:[107 101 121]]`.
  static func ofData(_ data: SecretData, _ algorithm: Algorithm = .sha3) -> String {
    var text = ByteBuffer(reserving: data.reduce(8) { $0 + $1.key.utf8.count + 4 * $1.value.count + 4 })
    text.append("map[")
    for (index, entry) in data.sorted(by: { $0.key < $1.key }).enumerated() {
      text.append("\(index == 0 ? "" : " ")\(entry.key):[")
      entry.value.withBytes { bytes in
        for (index, byte) in bytes.enumerated() {
          if index > 0 { text.append(UInt8(ascii: " ")) }
          text.append(decimal: Int64(byte))
        }
      }
      text.append(UInt8(ascii: "]"))
    }
    text.append(UInt8(ascii: "]"))
    return digest(Array(text.bytes), algorithm)
  }

  /// Marks the Secrets of an ExternalSecret.
  static func ofOwner(namespace: String, name: String, _ algorithm: Algorithm = .sha3) -> String {
    digest("\(namespace)/\(name)", algorithm)
  }

  static func digest(_ text: String, _ algorithm: Algorithm = .sha3) -> String { digest(Array(text.utf8), algorithm) }

  private static func digest(_ bytes: [UInt8], _ algorithm: Algorithm) -> String {
    // A system can forbid MD5. Its hashes then count as outdated.
    if algorithm == .md5, let sum = try? Checksum.md5(bytes) { return Hex.encode(sum) }
    return Hex.encode(HashFunction.sha3x224.digest(of: bytes))
  }
}

/// `map[a:1 b:2]`
enum GoMapText {
  static func text(_ values: StringMap<String>) -> String {
    "map[" + values.sorted { $0.key < $1.key }.map { "\($0.key):\($0.value)" }.joined(separator: " ") + "]"
  }
}
