internal import CCommit
internal import Primitives

/// The version and build date of this program.
enum Version {
  /// Semantic version. Clients use the first part, the version of Vault's API, to enable features. The build metadata
  /// is Coffer's own version.
  static let number = "1.21.0+coffer.0.6.0"
  /// RFC 3339. The date of the release instead of the compilation keeps builds reproducible.
  static let buildDate = "2027-01-04T00:00:00Z"
  /// Empty for a release, because its version names it.
  static var commit: String { String(cString: coffer_commit()) }
}
