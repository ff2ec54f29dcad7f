internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory
internal import XMLText

extension QueryService {
  struct AccessKey: Sendable {
    var id: String
    var secret: SecretBytes
  }

  /// - Parameter user: the parameter with the user's name. Empty for the user that asks.
  func newKey(_ user: Parameters) throws(AccountError) -> AccessKey {
    let response = try call("CreateAccessKey", user)
    guard let id = response.text("AccessKeyId"), let secret = response.text("SecretAccessKey") else {
      throw AccountError("IAM returned no access key", effect: .unknown, isUnavailable: true)
    }
    return AccessKey(id: id, secret: SecretBytes(copying: secret.utf8))
  }

  func deleteKey(_ id: String, of user: String) throws(AccountError) {
    try call("DeleteAccessKey", [("UserName", user), ("AccessKeyId", id)], accepting: "NoSuchEntity")
  }

  /// Creates a user with the rights of a role.
  func createUser(_ name: String, _ role: AWSRoleRecord) throws(AccountError) -> AccessKey {
    let user: Parameters = [("UserName", name)]
    var properties = user + Self.tags(role.userTags)
    if !role.userPath.isEmpty { properties.append(("Path", role.userPath)) }
    if !role.permissionsBoundary.isEmpty { properties.append(("PermissionsBoundary", role.permissionsBoundary)) }
    try call("CreateUser", properties)
    do throws(AccountError) {
      for policy in role.policies { try call("AttachUserPolicy", user + [("PolicyArn", policy)]) }
      if !role.policyDocument.isEmpty {
        try call("PutUserPolicy", user + [("PolicyName", name), ("PolicyDocument", role.policyDocument)])
      }
      for group in role.groups { try call("AddUserToGroup", user + [("GroupName", group)]) }
      return try newKey(user)
    } catch {
      var error = error
      if error.effect == .none { error.effect = .partial }
      throw error
    }
  }

  /// Deletes a user with all that IAM wants to have deleted before.
  func deleteUser(_ name: String) throws(AccountError) {
    let user: Parameters = [("UserName", name)]
    let missing = "NoSuchEntity"
    // The list, the element with the names, the deletion, and its parameter.
    let parts = [
      ("ListAccessKeys", "AccessKeyId", "DeleteAccessKey", "AccessKeyId"),
      ("ListAttachedUserPolicies", "PolicyArn", "DetachUserPolicy", "PolicyArn"),
      ("ListUserPolicies", "member", "DeleteUserPolicy", "PolicyName"),
      ("ListGroupsForUser", "GroupName", "RemoveUserFromGroup", "GroupName"),
    ]
    for (list, element, deletion, parameter) in parts {
      for value in try call(list, user, accepting: missing).texts(element) {
        try call(deletion, user + [(parameter, value)], accepting: missing)
      }
    }
    try call("DeleteUser", user, accepting: missing)
  }
}

extension AWSMount {
  static let userKind = "iam_user"
  private static let username = "username"

  /// What is needed to delete a user.
  static func account(_ name: String) -> JSONObject { [username: .string(name)] }

  /// - Parameter requested: shortens the lease. Zero for the usual one.
  func createUser(_ name: String, _ role: AWSRoleRecord, _ call: Call, ttl requested: TimeSpan) throws -> Reply {
    guard let configuration = try rootConfiguration.get() else {
      throw EngineError.invalid(Self.unconfigured)
    }
    let username = try configuration.username(
      displayName: call.principal?.displayName ?? "", role: name, now: call.now, random: context.random)
    let settings = try leaseSettings.get() ?? AWSLeaseSettings()
    let usual = settings.ttl > .zero ? settings.ttl : context.settings().defaultTTL
    let ttl = requested > .zero && requested < usual ? requested : settings.ttl
    return try creations.create(Self.account(username), now: call.now, delete: deleteUser) {
      let key = try service(.users).createUser(username, role)
      var reply = Reply.data([
        "access_key": .string(key.id),
        "secret_key": .string(key.secret.withBytes { String(decoding: $0, as: UTF8.self) }),
        "session_token": .null,
      ])
      reply.lease = LeaseRequest(
        kind: Self.userKind, internalData: [:], ttl: ttl, maxTTL: settings.maxTTL, renewable: true)
      return reply
    }
  }

  func deleteUser(_ account: JSONObject) throws {
    guard let username = account[Self.username]?.stringValue, !username.isEmpty else { return }
    try service(.users).deleteUser(username)
  }
}
