import Primitives

@testable import Events

extension Event {
  /// An event of the mount `kvv2/`, with this path below it.
  static func sample(_ path: String = "data/shop", _ type: String = "kv-v2/data-write", lease: Lease? = nil) -> Event {
    Event(
      id: "e1", time: Timestamp(seconds: 1_700_000_000), type: type, path: "kvv2/" + path, dataPath: "kvv2/" + path,
      isModified: true,
      source: Source(mountClass: "secret", accessor: "kv_1", path: "kvv2/", engineType: "kv"), node: "n1",
      storageIndex: 7, lease: lease, metadata: ["name": "shop"])
  }
}
