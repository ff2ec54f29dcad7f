internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// An automatic rotation that the storage has refused. Generating a version can take seconds, so the uses of the key
/// must not all try again.
struct FailedRotation: Sendable, Equatable {
  private static let pause: TimeSpan = .minutes(1)

  private let error: StoreError
  private let time: Timestamp
  private let versions: Int
  private let latest: Int64

  init(of record: KeyRecord, error: StoreError, at time: Timestamp) {
    self.error = error
    self.time = time
    versions = record.versions.count
    latest = record.latest
  }

  /// False after the key was trimmed or rotated, or if it needs no rotation any more.
  func concerns(_ record: KeyRecord, at now: Timestamp) -> Bool {
    record.versions.count == versions && record.latest == latest && record.isRotationDue(at: now)
  }

  func delaysRotation(of record: KeyRecord, at now: Timestamp) -> Bool {
    concerns(record, at: now) && time <= now && now < time + Self.pause
  }

  /// Nil for failures of the storage itself, which are problems of their own.
  func problem(of path: String) -> EngineProblem? {
    guard error == .tooLarge else { return nil }
    let cause =
      "the key's \(versions) versions fill a storage entry (max_entry_size). Rewrap what old versions have encrypted, "
      + "and delete them with \(path)/trim"
    return EngineProblem(.rotation, of: path, error: cause)
  }
}
