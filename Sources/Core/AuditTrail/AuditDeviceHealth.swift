package import Primitives

/// The health of one audit device: the result of its last write, and the space left on its volume.
package struct AuditDeviceHealth: Sendable {
  package enum LastWrite: Sendable, Equatable {
    case none, succeeded
    case failed(String)
  }

  package let path: String
  /// Whether the audit device records every request. False for a device with a filter, and for the fallback device.
  package let takesAllRequests: Bool
  package var lastWrite: LastWrite = .none
  /// The free space on the audit device's volume. Nil if the device does not write files.
  package var freeBytes: Int64?
  /// The estimated time until the audit device's volume is full. Nil if old log files are deleted before that, or if
  /// there is no estimate.
  package var timeUntilFull: TimeSpan?
}
