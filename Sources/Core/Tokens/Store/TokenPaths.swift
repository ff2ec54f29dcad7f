internal import EngineAPI
internal import Primitives

/// The storage keys of tokens, all below `sys/token/`. Each namespace has its own `accessor/`, `path/` and shares in
/// its folder of the barrier. The rest is shared, because a request names only the token.
///
/// | key | content |
/// |---|---|
/// | `keys` | the salt of the digests and the key of batch tokens |
/// | `vault-keys` | the keys of batch tokens of the Vault from which the data comes, if it does |
/// | `id/<key>` | the token's entry; `<key>` is a digest of the token |
/// | `accessor/<digest>` | the token's key and its accessor |
/// | `child/<parent's key>/<key>` | a marker: the token is a child of this parent |
/// | `expiry/<hour>/<key>` | the time at which the token expires |
/// | `path/<path>/<key>` | a marker: this API path created the token |
/// | `revoke/<key>` | a marker: the revocation of the token and its descendants is not complete |
/// | `share/<sender>/<id>/` | `link`: a wrapping token that its sender tracks; `end`: how it ended |
/// | `share-due/<hour>/<id>` | the folder of a share, by the time at which it is forgotten |
enum TokenPaths {
  static let root = "sys/token/"
  static let keys = root + "keys"
  static let vaultKeys = root + "vault-keys"
  static let tokens = root + "id/"
  static let expiry = HourlyIndex(prefix: root + "expiry/")
  static let revocations = root + "revoke/"
  static let origins = root + "path/"
  private static let accessorFolder: String = root + "accessor/"

  static func token(_ key: String) -> String { tokens + key }
  static func accessors(in namespace: NamespaceID) -> String { namespace.storagePrefix + accessorFolder }
  /// - Parameter key: from `TokenSecrets.key(accessor:)`.
  static func accessor(_ key: String) -> String { accessors(in: NamespaceID(suffixOf: key)) + key }
  static func shares(in namespace: NamespaceID) -> String { namespace.storagePrefix + root + "share/" }
  static func dueShares(in namespace: NamespaceID) -> HourlyIndex {
    HourlyIndex(prefix: namespace.storagePrefix + root + "share-due/")
  }
  static func children(_ key: String) -> String { root + "child/" + key + "/" }
  static func revocation(_ key: String) -> String { revocations + key }

  /// The tokens that came from a path, or from those below it. Long paths share the folder of their beginning, so that
  /// keys stay short.
  static func origin(_ path: String, in namespace: NamespaceID) -> String {
    let slash = UInt8(ascii: "/")
    var folder: [UInt8] = []
    folder.reserveCapacity(origins.utf8.count + path.utf8.count + 1)
    folder += origins.utf8
    for part in Array(path.utf8).split(separator: slash) {
      if folder.count + part.count > 2000 { break }
      folder += part
      folder.append(slash)
    }
    return namespace.storagePrefix + String(decoding: folder, as: UTF8.self)
  }
}
