package import EngineAPI
internal import Primitives
internal import StorageAPI
package import Tokens

/// A lease that ends with a token.
package struct TokenLease: Sendable {
  package let id: String
  /// See `Engine.remainder`.
  package let remainder: String?

  package var namespace: NamespaceID { NamespaceID(suffixOf: id) }
}

extension LeaseStore {
  package func leases(of token: TokenEntry, limit: Int) throws -> [TokenLease] {
    let folder = LeasePaths.owner(try tokens.ownerID(accessor: token.accessor))
    return try store.list(folder, after: nil, limit: limit).compactMap { name in
      guard let id = try store.get(folder + name)?.bytes,
        let lease = try read(String(decoding: id, as: UTF8.self))?.lease
      else { return nil }
      let engine = dependencies.mount(lease.mountAccessor, lease.id)?.engine
      return TokenLease(id: lease.id, remainder: engine?.remainder(of: lease.request))
    }
  }
}
