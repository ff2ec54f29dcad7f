package import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The auth method for logins with a username and a password.
package enum Userpass {
  package static let type = EngineType(name: "userpass", mountClass: .auth, version: "v1.0.0+builtin.coffer") {
    MountedEngine(UserpassMethod(context: $0))
  }
}

/// One mount of the auth method.
struct UserpassMethod: Engine {
  static let names: NameForm = .lowercased

  static let folder = "user/"

  let context: MountContext
  var storage: StorageView { context.storage }

  static func key(_ username: String) -> String { folder + username }

  /// The username of a request in lower case. Usernames are case-insensitive in storage, logins and lockouts.
  static func username(_ call: Call) -> String { call.capture("username") }

  func user(_ name: String) throws -> User? { try storage.get(Self.key(name)).map { try User($0.bytes) } }

  /// Changes an existing user in a transaction. Fails if the user does not exist.
  func change(_ name: String, _ body: (inout User) throws -> Void) throws {
    try storage.transaction { transaction in
      guard let stored = try transaction.get(Self.key(name)) else {
        throw EngineError.list(status: 400, ["username does not exist"])
      }
      var user = try User(stored)
      try body(&user)
      transaction.put(Self.key(name), user.encoded)
    }
  }
}
