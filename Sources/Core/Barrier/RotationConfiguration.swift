package import Primitives

/// When the encryption key is rotated automatically.
package struct RotationConfiguration: Sendable, Equatable {
  package var enabled: Bool
  /// The maximum number of encryptions. The largest value is the default, 10 percent below 2^32.
  package var maxOperations: Int64
  /// The maximum age of a key; zero for no limit.
  package var interval: TimeSpan

  package init(
    enabled: Bool = true, maxOperations: Int64 = RotationConfiguration.maximumOperations, interval: TimeSpan = .zero
  ) {
    self.enabled = enabled
    self.maxOperations = maxOperations
    self.interval = interval
  }

  package static let minimumOperations: Int64 = 1_000_000
  package static let maximumOperations: Int64 = 3_865_470_566
  package static let minimumInterval = TimeSpan.hours(24)
}

/// The active encryption key.
package struct KeyStatus: Sendable, Equatable {
  /// The number of the key, from 1.
  package var term: Int
  package var installTime: Timestamp
  /// The number of records that the key has encrypted. After a crash it can be too low by up to 2^20. The limit for
  /// rotation uses another count.
  package var encryptions: Int64

  package init(term: Int, installTime: Timestamp, encryptions: Int64) {
    self.term = term
    self.installTime = installTime
    self.encryptions = encryptions
  }
}
