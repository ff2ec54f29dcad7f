internal import Primitives

/// Counts the records that the active key has encrypted. After a crash the count can be too high, but never too low.
///
/// The store contains a reservation, an upper limit for the count. The batch that exceeds it also stores a new one,
/// which happens once in a million records. After a crash, the whole reservation counts as used. Only commits that run
/// concurrently with that batch can exceed a stored reservation, at most one for each thread.
struct EncryptionCount: Sendable, Equatable {
  /// The number of encryptions for display. It can be too low after a crash.
  private(set) var counted: Int64
  /// An upper bound of the number of encryptions. Rotation depends on it.
  private(set) var upperBound: Int64
  private(set) var reserved: Int64
  private var stored: Int64

  /// The size of a reservation.
  static let reservationSize: Int64 = 1 << 20

  init() {
    counted = 0
    upperBound = 0
    reserved = 0
    stored = 0
  }

  /// What the caller must do when it writes the records.
  enum Step: Equatable {
    case encrypt
    /// Store `record` in the same batch. Call `failed` if that batch fails.
    case encryptAndStore(record: [UInt8])
  }

  mutating func encrypt(_ records: Int) -> Step {
    add(records)
    return upperBound > reserved ? store() : .encrypt
  }

  /// The record that stores the exact count for display after a restart; nil if the count has not changed.
  mutating func recordToStore() -> [UInt8]? {
    guard counted != stored, case .encryptAndStore(let record) = store() else { return nil }
    return record
  }

  /// The record was not stored, so the next write must store it.
  mutating func failed() {
    reserved = 0
    stored = -1
  }

  private mutating func store() -> Step {
    // The record itself is also encrypted.
    add(1)
    reserved =
      upperBound.addingReportingOverflow(Self.reservationSize).overflow ? .max : upperBound + Self.reservationSize
    stored = counted
    return .encryptAndStore(record: Self.bytes(counted) + Self.bytes(reserved))
  }

  private mutating func add(_ records: Int) {
    counted = min(counted, .max - Int64(records)) + Int64(records)
    upperBound = min(upperBound, .max - Int64(records)) + Int64(records)
  }

  // MARK: Stored form: `counted` and `reserved`, 8 bytes each, big-endian

  init?(record: [UInt8]) {
    guard record.count == 16 else { return nil }
    counted = Self.number(record[..<8])
    reserved = Self.number(record[8...])
    guard 0 <= counted, counted <= reserved else { return nil }
    upperBound = reserved
    stored = counted
  }

  private static func bytes(_ value: Int64) -> [UInt8] { withUnsafeBytes(of: value.bigEndian) { Array($0) } }
  private static func number(_ bytes: ArraySlice<UInt8>) -> Int64 { bytes.reduce(0) { $0 << 8 | Int64($1) } }
}
