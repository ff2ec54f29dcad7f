internal import EngineAPI
internal import Primitives

/// The users for whom a role of either type issues credentials.
struct RoleUsers: Record {
  var defaultName: String = ""
  var defaultIsTemplate: Bool = false
  var allowed: String = ""
  var allowedIsTemplate: Bool = false
  /// Also applies to the domains of host certificates.
  var allowsCommas: Bool = false

  static let schema: RecordSchema<RoleUsers> = schema(templateFlags: .always)

  static func schema(templateFlags: Presence) -> RecordSchema<RoleUsers> {
    RecordSchema("an SSH role") { users in
      users.field(
        \.defaultName, "default_user",
        "The user if the request contains none. Required for roles of type otp. For type ca, allowed_users must "
          + "contain the name.")
      users.field(\.defaultIsTemplate, "default_user_template", "Whether default_user contains identity templates.")
        .stored(templateFlags).shown(templateFlags)
      users.field(
        \.allowed, "allowed_users",
        "The allowed users, separated by commas, or * for all. If empty, ca allows no user and otp the default user.")
      users.field(\.allowedIsTemplate, "allowed_users_template", "Whether allowed_users contains identity templates.")
        .stored(templateFlags).shown(templateFlags)
      users.field(
        \.allowsCommas, "allow_commas_in_identity_templates",
        "Whether a value of an identity template can contain several names, separated by commas. Whoever can set "
          + "such a value can then get any user or domain."
      ).stored(.unlessDefault).shown(.unlessDefault)
    }
  }
}
