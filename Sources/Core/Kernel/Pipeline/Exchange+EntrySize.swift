internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// Refuses what no entry of the storage can hold. The storage would do that too, but only after several copies were
/// made to encode and encrypt it.
extension Exchange {
  func refuseUnstorableBody() throws(StoreError) {
    guard request.body.count > node.settings.maxEntryBytes, traits.contains(.storesBody) else { return }
    let stored = traits.contains(.freeFields) ? JSONValue.object(fields) : fields["data"]
    try refuseUnstorable(bytes: stored?.textBytes ?? 0)
  }

  func refuseUnstorable(bytes: Int) throws(StoreError) {
    if bytes > node.settings.maxEntryBytes { throw .tooLarge }
  }
}

extension JSONValue {
  /// The bytes of all strings and names, which no encoding can leave out. In a patch, a null member stores nothing.
  fileprivate var textBytes: Int {
    switch self {
    case .null, .bool, .number: 0
    case .string(let text): text.utf8.count
    case .array(let values): values.reduce(0) { $0 + $1.textBytes }
    case .object(let object):
      object.members.reduce(0) { $1.value.isNull ? $0 : $0 + $1.name.utf8.count + $1.value.textBytes }
    }
  }
}
