package import JSONText
package import Primitives

/// The mount that processes a request.
package final class AuditMount: Sendable {
  /// Such as `secret/` or `auth/userpass/`.
  package let point: String
  package let type: String
  /// Empty if the caller may not know the mount, for example without a valid token.
  package let accessor: String
  /// `secret` or `auth`.
  package let mountClass: String
  /// The version of the running engine.
  package let version: String
  /// Fields whose values are not hashed (`audit_non_hmac_request_keys`, `audit_non_hmac_response_keys`).
  package let clearRequestKeys: [String]
  package let clearResponseKeys: [String]
  /// The mount's members in a request's and in a response's object. They are formatted once and copied to each entry.
  let requestMembers: [UInt8]
  let responseMembers: [UInt8]

  package init(
    point: String, type: String, accessor: String, mountClass: String, version: String,
    clearRequestKeys: [String] = [], clearResponseKeys: [String] = []
  ) {
    self.point = point
    self.type = type
    self.accessor = accessor
    self.mountClass = mountClass
    self.version = version
    self.clearRequestKeys = clearRequestKeys
    self.clearResponseKeys = clearResponseKeys
    func members(_ versionName: StaticString) -> [UInt8] {
      var json = JSONWriter()
      json.beginObject()
      let texts: [(StaticString, String)] = [
        ("mount_accessor", accessor), ("mount_class", mountClass), ("mount_point", point), (versionName, version),
        ("mount_type", type),
      ]
      for (name, text) in texts where !text.isEmpty {
        json.name(name)
        json.string(text)
      }
      json.endObject()
      return Array(json.bytes.dropFirst().dropLast())
    }
    requestMembers = members("mount_running_version")
    responseMembers = members("mount_running_plugin_version")
  }
}

/// What an entry contains about a request. Empty values are omitted.
///
/// A class, because copying its many members would be slow.
package final class AuditRequest {
  package var id: String
  package var operation: String
  /// The full path, including the mount, relative to the namespace.
  package var path: String
  package var namespaceID = "root"
  /// Empty for the root namespace, otherwise with a trailing slash.
  package var namespacePath = ""
  /// Nil if there is no mount at the path.
  package var mount: AuditMount?
  package var clientToken = ""
  package var clientTokenAccessor = ""
  package var clientID = ""
  /// The approval that the request begins, names or uses.
  package var approvalID: String = ""
  /// The request's fields. All strings and numbers in them are hashed.
  package var data: JSONObject = [:]
  /// Fields that are not hashed, instead of those of the mount.
  package var clearKeys: [String]?
  /// Returns the values of a header by its lower-case name. Only called for headers that operators have configured.
  package var headers: (String) -> [String] = { _ in [] }
  package var policyOverride = false
  /// True if the server itself sends the request, as a check for `sys/doctor`.
  package var isProbe: Bool = false
  /// Nil if the client did not request wrapping.
  package var wrapTTL: TimeSpan?
  package var remoteAddress = ""
  package var remotePort = 0
  /// The path as the client sent it, with `/v1/`. Empty if that is `path`.
  package var requestURI = ""
  package var replicationCluster = ""
  package var clientCertificateSerialNumber = ""
  /// True if the caller has no valid token. `UnauthenticatedLimits` then applies to both entries.
  package var isUnauthenticated = false
  /// True if an unauthenticated client's request is refused. Its data is then never recorded.
  package var omitsData = false
  /// For an unauthenticated client: the body as it was sent. Its size and hash replace data that is not recorded.
  package var body: [UInt8] = []

  package init(id: String, operation: String, path: String) {
    self.id = id
    self.operation = operation
    self.path = path
  }
}

/// What an entry contains about the caller, or about the token that a login created.
package struct AuditAuth: Sendable {
  package struct GrantingPolicy: Sendable, Equatable {
    package var name: String
    package var namespaceID: String
    package var namespacePath: String
    package var type: String

    package init(name: String, namespaceID: String = "root", namespacePath: String = "", type: String = "acl") {
      self.name = name
      self.namespaceID = namespaceID
      self.namespacePath = namespacePath
      self.type = type
    }
  }

  package struct PolicyResults: Sendable, Equatable {
    package var allowed: Bool
    package var grantingPolicies: [GrantingPolicy]

    package init(allowed: Bool, grantingPolicies: [GrantingPolicy] = []) {
      self.allowed = allowed
      self.grantingPolicies = grantingPolicies
    }
  }

  package var clientToken = ""
  package var accessor = ""
  /// The approval that the token comes from.
  package var approvalID: String = ""
  package var displayName = ""
  package var policies: [String] = []
  package var tokenPolicies: [String] = []
  package var identityPolicies: [String] = []
  /// That of the token, to which these policies belong. Empty for the root.
  package var namespacePath: String = ""
  /// What namespaces below the token's add for the request, by their paths.
  package var namespacePolicies: StringMap<[String]> = [:]
  package var noDefaultPolicy = false
  /// Nil if no policies were evaluated, for example for the token of a login.
  package var policyResults: PolicyResults?
  package var metadata: StringMap<String> = [:]
  package var entityID = ""
  /// The readable name of the entity.
  package var person: String = ""
  /// True if the login created the entity.
  package var entityCreated = false
  /// `service`, `batch`, or `default` before there is a token.
  package var tokenType = ""
  package var tokenTTL: TimeSpan = .zero
  package var tokenIssueTime: Timestamp?
  package var numUses: Int64 = 0
  package var remainingUses: Int64 = 0

  package init() {}
}
