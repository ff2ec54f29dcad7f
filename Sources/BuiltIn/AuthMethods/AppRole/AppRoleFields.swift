internal import EngineAPI
internal import Primitives

enum AppRoleFields {
  static let roleName = Field.string("role_name", "The name of the role. Case-insensitive.")
  static let roleID = Field.string("role_id", "The RoleID, which programs use to log in with the role.")
  static let secretID = Field.string("secret_id", "A SecretID of the role.", secret: true)
  static let accessor = Field.string("secret_id_accessor", "The accessor of a SecretID.")
  static let bindSecretID = Field.bool(
    "bind_secret_id",
    "Whether a login needs a SecretID. Without that, the role needs `secret_id_bound_cidrs` or `token_bound_cidrs`.")
  static let secretIDBlocks = Field.commaStrings(
    "secret_id_bound_cidrs", "The CIDR blocks of the clients that can log in.")
  static let secretIDUses = Field.int(
    "secret_id_num_uses", "The number of logins that a SecretID can be used for. 0 means no limit.")
  static let secretIDTTL = Field.duration("secret_id_ttl", "The TTL of SecretIDs. 0 means no limit.")
  static let metadata = Field.string(
    "metadata", "A string with a JSON object of strings. Tokens and the audit log show it.")
  static let cidrList = Field.commaStrings(
    "cidr_list", "The CIDR blocks of the clients that can log in with this SecretID. They must be within the role's.")
  static let tokenBlocks = Field.commaStrings(
    "token_bound_cidrs",
    """
    The addresses and CIDR blocks of the clients that can use the tokens of this SecretID. They must be within \
    the role's.
    """)
  static let uses = Field.int(
    "num_uses",
    """
    The number of logins that this SecretID can be used for. By default, and at most, the role's \
    `secret_id_num_uses`.
    """)
  static let ttl = Field.duration(
    "ttl", "The TTL of this SecretID. By default, and at most, the role's `secret_id_ttl`.")
}
