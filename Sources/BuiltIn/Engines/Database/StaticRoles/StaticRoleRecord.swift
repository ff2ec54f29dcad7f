internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// The stored settings of a static role: an existing database user, its password, and when to rotate it.
struct StaticRoleRecord: Sendable, Equatable {
  /// The name of its connection.
  var connection: String = ""
  var username: String = ""
  /// Empty for the database's default statements.
  var rotationStatements: [String] = []
  var timing: RotationTiming = RotationTiming()
  var credential = GenerationSettings.password(policy: "")
  /// The user kept its password when the role was created.
  var skipsImportRotation = false
  /// The user changes its own password: rotations log in as this user.
  var isSelfManaged = false
  /// Nil if the operator did not set it and it has not been rotated yet.
  var password: SecretBytes?
  /// The password before `password`, kept only while `password` is unverified.
  var previousPassword: SecretBytes?
  var lastRotation: Timestamp?
  /// When the next rotation is due.
  var due: Timestamp = Timestamp(seconds: 0)

  /// Records a rotation at `now`.
  mutating func rotated(to password: SecretBytes, at now: Timestamp) {
    self.password = password
    lastRotation = now
    due = timing.next(after: now)
  }

  /// The `data` of a response to a read of the credentials.
  func credentials(now: Timestamp) -> JSONObject {
    var object = timing.responseFields
    object["username"] = .string(username)
    object["password"] = .string(password?.withBytes { String(decoding: $0, as: UTF8.self) } ?? "")
    if let previousPassword {
      object["last_password"] = .string(previousPassword.withBytes { String(decoding: $0, as: UTF8.self) })
    }
    object["ttl"] = .int(max(0, (due - now).seconds))
    // Clients expect a valid time, even if the password was never rotated.
    object["last_vault_rotation"] = .string(lastRotation?.rfc3339 ?? "0001-01-01T00:00:00Z")
    return object
  }
}

extension StaticRoleRecord: Record {
  static let schema: RecordSchema<StaticRoleRecord> = RecordSchema("a static database role") { role in
    typealias Fields = DatabaseMount.StaticFields
    role.field(\.connection, DatabaseMount.Fields.connection).required("database name is a required field").essential()
    role.field(\.username, Fields.username).required("username is a required field to create a static account")
      .essential()
    role.include(\.timing)
    role.field(\.rotationStatements, Fields.rotationStatements)
    role.rule(reading: [Fields.selfManagedPassword.description]) { role, call in
      guard let password = try call[Fields.selfManagedPassword], !password.isEmpty else { return }
      role.isSelfManaged = true
      role.password = SecretBytes(copying: password.utf8)
    }
    role.include(\.credential)
    role.rule { role, call in
      // No supported database can rotate other types of credentials.
      let type = role.credential.type
      if GenerationSettings.areSet(by: call), type != .password { throw CredentialType.unsupported(type) }
    }
    // The creation of the role sets these two. Later writes ignore their fields.
    role.state(\.skipsImportRotation, "skip_import_rotation").shown()
    role.state(\.password, "password")

    role.state(\.previousPassword, "last_password").stored(.unlessDefault)
    role.state(\.isSelfManaged, "self_managed")
    role.state(\.lastRotation, "last_rotation").shown(.unlessDefault, as: "last_vault_rotation")
    role.state(\.due, "due").essential()
  }
}
