package import EngineAPI
package import JSONText
internal import Primitives
package import StorageAPI

extension LeaseStore {
  /// Returns the data that engines have stored in the leases below a path, including leases that wait for revocation.
  package static func data(
    below folder: String, in namespace: NamespaceID, of store: any LogicalStore
  ) throws -> [JSONObject] {
    var found: [JSONObject] = []
    try store.forEachName(below: LeasePaths.leases(in: namespace) + folder) { name in
      let id: String = folder + name
      if name.hasSuffix("/") {
        found += try data(below: id, in: namespace, of: store)
        return
      }
      guard let stored = try store.get(LeasePaths.lease(id)) else { return }
      guard let lease = LeaseRecord.decode(stored.bytes, id: id) else {
        throw StoreError.damaged("a lease's record cannot be read")
      }
      found.append(lease.data)
    }
    return found
  }
}
