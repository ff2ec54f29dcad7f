internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

extension ConnectionRecord: Record {
  static let schema: RecordSchema<ConnectionRecord> = RecordSchema("a database connection") { connection in
    connection.field(\.pluginName, DatabaseMount.Fields.pluginName).required("empty plugin name").essential()
    connection.field(
      \.pluginVersion, "plugin_version",
      "The version of a registered plugin. By default, the connection takes the highest and keeps it.")
    connection.field(
      \.isVerified, "verify_connection", "Whether to test the login before the connection is stored. True by default.")
    connection.field(
      \.allowedRoles, "allowed_roles",
      """
      Names of the roles that may use the connection. * at either end of a name matches any characters, as in \
      `shop-*`.
      """)
    connection.field(\.rootRotationStatements, DatabaseMount.Fields.rootRotationStatements)
      .shown(as: "root_credentials_rotate_statements")
    connection.field(
      \.passwordPolicy, "password_policy",
      "The password policy for generated passwords. Without one, they have 20 characters: letters, digits and a dash.")
    connection.field(
      \.skipsStaticRoleImportRotation, "skip_static_role_import_rotation",
      "Whether new static roles of this connection keep the user's current password.")

    connection.field(\.rotationPolicy, "rotation_policy", "Ignored.")
    connection.field(
      \.automatedRotationIsDisabled, "disable_automated_rotation", "Stored and returned, without effect.")
    connection.rule(reading: [rotationPeriod.description, rotationSchedule.description, rotationWindow.description]) {
      _, call in try checkRotation(call)
    }
    connection.show(rotationPeriod.name) { _ in 0 }
    connection.show(rotationSchedule.name) { _ in "" }
    connection.show(rotationWindow.name) { _ in 0 }

    connection.state(\.details, "details")
    connection.state(\.secrets, "secrets")
    connection.state(\.isPasswordRotated, "password_rotated").stored(.unlessDefault)
    connection.state(\.lastRotation, "last_rotation").stored(.unlessDefault)
    connection.rule { try $0.takePluginFields(from: $1) }
    declareContradictions(connection)
  }

  /// All fields that the schema does not declare belong to the plugin.
  private mutating func takePluginFields(from call: Call) throws(EngineError) {
    let own = StringSet(["name"] + Self.fields.map(\.name))
    for member in call.fields.members where !own.contains(member.name) {
      if Self.secretNames.contains(member.name) {
        guard let text = try? Coercion.string(member.value) else {
          throw .invalid("error creating database object: \(member.name) must be a string")
        }
        secrets[member.name] = SecretBytes(copying: text.utf8)
        if member.name == "password" { isPasswordRotated = false }
      } else {
        details[member.name] = member.value
      }
    }
  }

  private static let rotationPeriod: Field<TimeSpan> = .duration(
    "rotation_period", "Must be 0: automated rotation is not supported.")
  private static let rotationSchedule: Field<String> = .string(
    "rotation_schedule", "Must be empty: automated rotation is not supported."
  ).asFreeText
  private static let rotationWindow: Field<TimeSpan> = .duration(
    "rotation_window", "Must be 0: automated rotation is not supported.")

  /// Automated rotation of the root password is not supported. Requests for it are refused.
  private static func checkRotation(_ call: Call) throws {
    let period = try call[rotationPeriod] ?? .zero
    let schedule = try call[rotationSchedule] ?? ""
    let window = try call[rotationWindow] ?? .zero
    if period > .zero && !schedule.isEmpty {
      throw EngineError.invalid(
        "mutually exclusive fields rotation_schedule and rotation_period were both specified; only one of them can be "
          + "provided")
    }
    if window > .zero && schedule.isEmpty {
      throw EngineError.invalid(
        period > .zero
          ? "rotation_window does not apply to period" : "cannot use rotation_window without rotation_schedule")
    }
    if period > .zero || !schedule.isEmpty {
      throw EngineError.invalid("rotation manager capabilities not supported: rotate with rotate-root")
    }
  }
}
