internal import JSONText
import Primitives
import StorageAPI

/// The name and ID of this cluster, which are created at initialisation.
package struct ClusterIdentity: Sendable, Equatable {
  /// Data with a higher number in its identity's `format` is refused. An identity without one has format 1.
  static let newestFormat = 4

  package var name: String
  package var id: String

  static func make(name: String, random: RandomSource) -> ClusterIdentity {
    ClusterIdentity(
      name: name.isEmpty ? "vault-cluster-" + Hex.encode(random.bytes(4)) : name, id: random.uuid())
  }

  func write(to store: any LogicalStore) throws {
    var batch = WriteBatch()
    batch.put(StoragePaths.cluster, JSONText(["name": .string(name), "id": .string(id)] as JSONObject).bytes)
    _ = try store.commit(batch)
  }

  static func load(from store: any LogicalStore) throws -> ClusterIdentity {
    try ClusterIdentity(record: try store.get(StoragePaths.cluster)?.bytes ?? [])
  }
}

extension ClusterIdentity {
  init(record bytes: [UInt8]) throws {
    guard let record = try? JSONParser.parse(bytes), let name = (record["cluster"] ?? record)["name"]?.stringValue,
      let id = (record["cluster"] ?? record)["id"]?.stringValue
    else { throw StoreError.damaged("the cluster's identity cannot be read; restore a snapshot") }
    guard record["format"]?.int64Value ?? 1 <= Self.newestFormat else {
      throw StoreError.damaged("a newer version of this program wrote this data: run that version")
    }
    self.init(name: name, id: id)
  }
}
