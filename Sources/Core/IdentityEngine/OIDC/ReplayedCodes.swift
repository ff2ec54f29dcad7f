internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// The authorisation codes that were used twice. The access token of such a code is refused, because the first use may
/// have been a thief's.
struct ReplayedCodes {
  private static let folder: String = "replayed-code/"

  let storage: StorageView

  static func id(of code: String) -> String { Hex.encode(Array(HashFunction.sha256.digest(of: code.utf8).prefix(16))) }

  func contains(id: String) throws -> Bool { try !id.isEmpty && storage.get(Self.folder + id) != nil }

  /// Also deletes some records whose tokens have expired.
  func add(_ code: String, until end: Timestamp, now: Timestamp) throws {
    if try contains(id: Self.id(of: code)) { return }
    var batch = WriteBatch()
    for id in try storage.list(Self.folder, limit: 100) {
      let text = try storage.get(Self.folder + id).map { String(decoding: $0.bytes, as: UTF8.self) }
      if let end = text.flatMap({ Timestamp(rfc3339: $0) }), end < now { batch.delete(Self.folder + id) }
    }
    batch.put(Self.folder + Self.id(of: code), Array(end.rfc3339.utf8))
    _ = try storage.commit(batch)
  }
}
