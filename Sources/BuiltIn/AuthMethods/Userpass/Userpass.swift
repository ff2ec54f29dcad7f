package import EngineAPI
internal import Primitives

/// The auth method for logins with a username and a password.
package enum Userpass {
  package static let type = EngineType(name: "userpass", mountClass: .auth, version: "v1.0.0+builtin.coffer") {
    MountedEngine(UserpassMethod(context: $0))
  }
}

/// One mount of the auth method.
struct UserpassMethod: Engine {
  static let names: NameForm = .lowercased

  static let unknownUser: EngineError = .list(status: 400, ["username does not exist"])

  let context: MountContext
  var users: StoredCollection<User> { StoredCollection(context.storage, "user/") }

  /// The username of a request in lower case. Usernames are case-insensitive in storage, logins and lockouts.
  static func username(_ call: Call) -> String { call.capture("username") }

  /// Changes an existing user in a transaction. Fails if the user does not exist.
  func change(_ name: String, _ body: (inout User) throws -> Void) throws {
    try users[name].change { user, isNew in
      if isNew { throw Self.unknownUser }
      try body(&user)
    }
  }
}
