package import Primitives

/// A stanza `audit_files`: how the server rotates and deletes the files of its audit devices.
package struct AuditFilesConfiguration: Sendable, Equatable {
  /// Zero for no limit.
  package var rotateBytes: Int64 = 100 << 20
  /// Zero for no limit.
  package var rotateDuration = TimeSpan.hours(24)
  package var compress = true
  /// Nil keeps all files.
  package var deleteAfter: TimeSpan?
  /// Zero for no limit.
  package var maxSpacePercent: Int64 = 0
  /// Zero for no reserve.
  package var reserveBytes: Int64 = 64 << 20

  package init() {}
}
