internal import Primitives

/// The names of users that are being created. Username templates can give the same name twice. Then only one request
/// creates the user, and the others fail.
final class ReservedNames: Sendable {
  private let names = Locked<StringSet>([])

  func reserve<R>(_ name: String, _ body: () throws(DatabaseError) -> R) throws(DatabaseError) -> R {
    guard names.withLock({ $0.insert(name).inserted }) else { throw Self.exists(name) }
    defer { names.withLock { _ = $0.remove(name) } }
    return try body()
  }

  /// The error for a name that is in use.
  static func exists(_ name: String) -> DatabaseError {
    DatabaseError(
      "the user \(name) exists already; username_template must give each user a new name", isRefusal: true,
      isNameTaken: true)
  }
}
