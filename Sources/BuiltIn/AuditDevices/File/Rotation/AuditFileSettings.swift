package import Primitives

/// How the server cares for the files of its audit devices. Only its configuration sets this, so that nobody can delete
/// audit files with a token.
package struct AuditFileSettings: Sendable, Equatable {
  /// Size at which a new file begins. Zero for no limit.
  package var rotationBytes: Int64 = 0
  /// Age at which a new file begins. Zero for no limit.
  package var rotationAge = TimeSpan.zero
  /// Files are deleted when all their entries are older. Nil keeps all files.
  package var deletionAge: TimeSpan?
  /// The oldest files are deleted, whatever their age, if the log has more of its own and the free space together. Zero
  /// for no limit.
  package var maxSpacePercent: Int64 = 0
  /// Compresses rotated files except for the newest one.
  package var compresses = false
  /// Disk space that only unsealing and changes of audit devices can use. Zero for none.
  package var reserveBytes: Int64 = 0

  package init() {}

  func isRotationDue(bytes: Int64, age: TimeSpan) -> Bool {
    bytes > 0 && (rotationBytes > 0 && bytes >= rotationBytes || rotationAge > .zero && age >= rotationAge)
  }
}
