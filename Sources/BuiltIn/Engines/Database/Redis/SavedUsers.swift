internal import EngineAPI
internal import Primitives

/// What the server of one connection has saved of its users, and what it has not.
struct SavedUsers: Record, Equatable {
  /// Beyond these, a lease stays until its revocation is saved.
  static let maxRevoked: Int = 1000

  /// The address at which a save has last worked. The file there may have the user of any lease.
  var address: String?
  /// Why the latest changes are not saved.
  var failure: String?
  /// The users whose deletion is not saved.
  var revoked: [String] = []
  /// A failure has ended, but a restart during it may have brought back the old passwords of static roles.
  var needsVerification: Bool = false

  static let schema: RecordSchema<SavedUsers> = RecordSchema("the state of a server's saved users") { saved in
    saved.state(\.address, "address").stored(.unlessDefault)
    saved.state(\.failure, "failure").stored(.unlessDefault)
    saved.state(\.revoked, "revoked").stored(.unlessDefault)
    saved.state(\.needsVerification, "needs_verification").stored(.unlessDefault)
  }

  static func warning(_ failure: String) -> String {
    "ACL SAVE has failed, so a restart of the database would bring back old passwords and revoked users. The database "
      + "needs a writable aclfile, and the connection's user needs +acl|save. The error was: \(failure)"
  }
}
