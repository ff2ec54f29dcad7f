internal import Consensus
internal import Primitives
internal import StorageAPI

/// Encodes the writes of a batch as the payload of a log entry: the number of writes (4 bytes), then for each write its
/// kind (1), the length of the key (4) and the key. A put also has the length of the value (4) and the value.
enum BatchCodec {
  private enum Kind: UInt8 { case put = 1, delete = 2, deletePrefix = 3 }

  static func encode(_ writes: [WriteBatch.Write]) -> [UInt8] {
    var payload: [UInt8] = []
    payload.reserveCapacity(writes.reduce(4) { $0 + size(of: $1) })
    payload.appendField(UInt32(writes.count))
    func append(_ kind: Kind, _ key: String) {
      payload.append(kind.rawValue)
      payload.appendField(UInt32(key.utf8.count))
      payload.append(contentsOf: key.utf8)
    }
    for write in writes {
      switch write {
      case .put(let key, let value):
        append(.put, key)
        payload.appendField(UInt32(value.count))
        payload.append(contentsOf: value)
      case .delete(let key): append(.delete, key)
      case .deletePrefix(let prefix): append(.deletePrefix, prefix)
      }
    }
    return payload
  }

  private static func size(of write: WriteBatch.Write) -> Int {
    switch write {
    case .put(let key, let value): 1 + 4 + key.utf8.count + 4 + value.count
    case .delete(let key), .deletePrefix(let key): 1 + 4 + key.utf8.count
    }
  }

  /// Nil if the payload is malformed.
  static func decode(_ payload: [UInt8]) -> [WriteBatch.Write]? {
    payload.withUnsafeBytes { payload -> [WriteBatch.Write]? in
      var at = 0
      func readBytes() -> UnsafeRawBufferPointer? {
        guard let length = payload.field(UInt32.self, at: at),
          let bytes = payload.bytes(at: at + 4, count: Int(length))
        else { return nil }
        at += 4 + Int(length)
        return bytes
      }
      guard let count = payload.field(UInt32.self, at: 0) else { return nil }
      at = 4
      var writes: [WriteBatch.Write] = []
      // The count is not verified yet.
      writes.reserveCapacity(min(Int(count), 64))
      for _ in 0..<count {
        guard let kind = payload.field(UInt8.self, at: at).flatMap(Kind.init) else { return nil }
        at += 1
        guard let bytes = readBytes() else { return nil }
        let key = String(decoding: bytes, as: UTF8.self)
        switch kind {
        case .put:
          guard let value = readBytes() else { return nil }
          writes.append(.put(key: key, value: Array(value)))
        case .delete: writes.append(.delete(key: key))
        case .deletePrefix: writes.append(.deletePrefix(key))
        }
      }
      return at == payload.count ? writes : nil
    }
  }
}
