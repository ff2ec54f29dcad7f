internal import Primitives

/// Divides KV secrets into buckets, by which the server tells `config apply -watch` what was written. Unlike paths,
/// buckets take a fixed amount of memory and reveal no names. Both sides must compute the same ones in all releases.
package enum SecretBucket {
  package static let count: Int = 4096

  /// - Parameter path: of the secret in its mount. Slashes do not count, because the engine ignores some of them.
  package static func of(_ path: String) -> Int {
    Int(CRC32C.checksum(path.utf8.filter { $0 != UInt8(ascii: "/") })) % count
  }
}
