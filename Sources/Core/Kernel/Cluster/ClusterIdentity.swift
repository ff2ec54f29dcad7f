internal import JSONText
import Primitives
import StorageAPI

/// The name and ID of this cluster, which are created at initialisation.
package struct ClusterIdentity: Sendable, Equatable {
  package var name: String
  package var id: String
  /// See `DataFormat`.
  var format: Int = DataFormat.first

  static func make(name: String, random: RandomSource) -> ClusterIdentity {
    ClusterIdentity(
      name: name.isEmpty ? "vault-cluster-" + Hex.encode(random.bytes(4)) : name, id: random.uuid())
  }

  func write(to store: any LogicalStore) throws {
    var batch = WriteBatch()
    var record: JSONObject = ["name": .string(name), "id": .string(id)]
    // Programs that know no formats find no name then, and stay sealed.
    if format > DataFormat.first {
      record = ["format": .int(format), "cluster": .object(record)]
      batch.put(StoragePaths.formats + String(format), JSONText.emptyObject.bytes)
    }
    batch.put(StoragePaths.cluster, JSONText(record).bytes)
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
    let format = record["format"]?.int64Value.map { Int(clamping: $0) } ?? DataFormat.first
    guard format <= DataFormat.newest else {
      throw StoreError.damaged("a newer version of this program wrote this data: run that version")
    }
    self.init(name: name, id: id, format: format)
  }
}
