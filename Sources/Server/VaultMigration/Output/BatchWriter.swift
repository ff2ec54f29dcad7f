internal import Primitives
internal import StorageAPI

/// Writes many values in few commits.
final class BatchWriter {
  private static let maximumWrites = 1000
  private static let maximumBytes = 1 << 20

  private let store: any LogicalStore
  private var batch = WriteBatch()
  private var bytes = 0

  init(_ store: any LogicalStore) { self.store = store }

  func put(_ key: String, _ value: [UInt8]) throws {
    batch.put(key, value)
    try added(key.utf8.count + value.count)
  }

  func append(_ writes: [WriteBatch.Write]) throws {
    batch.writes += writes
    try added(
      writes.reduce(0) { sum, write in
        if case .put(let key, let value) = write { sum + key.utf8.count + value.count } else { sum }
      })
  }

  private func added(_ count: Int) throws {
    bytes += count
    if batch.writes.count >= Self.maximumWrites || bytes >= Self.maximumBytes { try flush() }
  }

  func flush() throws {
    if batch.isEmpty { return }
    _ = try store.commit(batch)
    batch = WriteBatch()
    bytes = 0
  }
}
