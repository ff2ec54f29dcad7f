internal import Primitives

/// Why data of a Vault cannot be read. The texts are for the person who runs the migration, and contain no secrets.
package enum VaultDataError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The file or folder is not what it should be, or it is damaged.
  case damaged(String)
  /// The unseal keys are wrong or too few.
  case wrongKeys(String)
  /// The data needs something that was not given, such as a KMS.
  case unsupported(String)
  /// Reading or writing a file failed.
  case file(String)

  package var description: String {
    switch self {
    case .damaged(let text), .wrongKeys(let text), .unsupported(let text), .file(let text): text
    }
  }
}
