package import JSONText
internal import Primitives
package import StorageAPI

extension LeaseStore {
  /// Returns the data that engines have stored in the leases below a path, including leases that wait for revocation.
  /// - Parameter store: the namespace's own folder of the barrier.
  package static func data(below folder: String, of store: any LogicalStore) throws -> [JSONObject] {
    var found: [JSONObject] = []
    try store.forEachName(below: LeasePaths.ids + folder) { name in
      let id: String = folder + name
      if name.hasSuffix("/") {
        found += try data(below: id, of: store)
        return
      }
      guard let stored = try store.get(LeasePaths.ids + id) else { return }
      guard let lease = LeaseRecord.decode(stored.bytes, id: id) else {
        throw StoreError.damaged("a lease's record cannot be read")
      }
      found.append(lease.data)
    }
    return found
  }
}
