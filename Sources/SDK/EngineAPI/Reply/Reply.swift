package import JSONText
package import Primitives
package import StorageAPI

/// An engine's response to a request. The kernel adds the envelope, leases, tokens, wrapping and audit entries.
package struct Reply: Sendable {
  package enum Content: Sendable {
    /// No content: 204 after a write or delete, 404 after a read or list.
    case none
    /// The envelope's `data`: a JSON object or null.
    case data(JSONText)
    /// A successful login, for which the kernel creates the token. Only routes with the trait `.login` may return this.
    indirect case login(LoginGrant)
    /// A login that was waiting for its second factor and now gets its token. Only the kernel's own engines return
    /// this.
    case resumed(any PendingLogin)
    /// A token that the kernel created or renewed. Only the kernel's own engines return this.
    case auth(any AuthResponse)
    /// A complete envelope that was stored earlier (unwrapping). It is sent unchanged.
    case envelope(JSONText)
    /// A JSON body without an envelope.
    case plain(JSONText)
    /// A body of another content type.
    case raw(contentType: String, [UInt8])
    /// A body that is generated while it is sent. It ends when the closure returns or the client disconnects.
    case stream(contentType: String, @Sendable (_ send: ([UInt8]) throws -> Void) throws -> Void)
    /// Messages over time, by WebSocket or as lines.
    case messages(any MessageStream)
  }

  package var content: Content
  package var warnings: [String] = []
  /// Overrides the status that follows from the content.
  package var status: Int?
  /// Set if the response is a secret with a lease. The kernel creates the lease and sets the envelope's members.
  package var lease: LeaseRequest?
  /// The envelope's `lease_id` and `renewable` if the response is about an existing lease. Only the kernel's own
  /// engines set these.
  package var leaseID = ""
  package var isRenewable = false
  /// `lease_duration` in seconds, for responses that create no lease but contain a duration.
  package var leaseDuration: Int64 = 0
  package var headers: [(name: String, value: String)] = []
  /// The response is already about a wrapping token and is not wrapped again.
  package var isWrapped = false
  /// Wraps the response although the client has not asked for that, or for a shorter time.
  package var wrapTTL: TimeSpan?
  /// The `wrapped_accessor` of a wrapped response without `auth`, for example of a SecretID.
  package var wrappedAccessor: String = ""
  /// The change that the request has committed.
  package var event: ChangeEvent?
  /// What a write has changed, for the audit log only. It is not hashed, so it must contain no secret.
  package var auditedChanges: JSONText?
  /// The kernel ends it once it has stored what the response needs, and settles it if the response has a lease.
  package var pluginOperation: (any PluginOperation)?
  /// The request's fields have gone to a plugin, so none counts as ignored.
  package var usesAllFields: Bool = false
  /// Set by `filtered()`.
  package internal(set) var isFiltered: Bool = false

  package init(_ content: Content, warnings: [String] = [], status: Int? = nil) {
    self.content = content
    self.warnings = warnings
    self.status = status
  }

  package static var none: Reply { Reply(.none) }
  package static func data(_ object: JSONObject, warnings: [String] = []) -> Reply {
    Reply(.data(JSONText(object)), warnings: warnings)
  }
  package static func data(_ text: JSONText, warnings: [String] = []) -> Reply {
    Reply(.data(text), warnings: warnings)
  }

  /// `data.keys`. An empty list becomes 404, as clients expect.
  package static func keys(_ names: [String]) -> Reply {
    if names.isEmpty { return .none }
    var writer = JSONWriter()
    writer.beginObject()
    writer.name("keys")
    writer.strings(names)
    writer.endObject()
    return Reply(.data(JSONText(trusted: writer.bytes)))
  }

  /// `data.keys` and `data.key_info`.
  package static func keys(_ names: [String], info: JSONObject) -> Reply {
    names.isEmpty ? .none : .data(["keys": .strings(names), "key_info": .object(info)])
  }

  /// The same reply with the change that the request has committed. Clients that subscribe to events hear of it.
  package consuming func reporting(_ event: ChangeEvent) -> Reply {
    var reply = self
    reply.event = event
    return reply
  }

  package static let warningHeader: String = "X-Coffer-Warning"

  /// For a removal that has matched nothing. Clients repeat removals, so only a header tells the difference.
  package func unchanged() -> Reply {
    var reply = self
    reply.headers.append(("X-Coffer-Unchanged", "true"))
    return reply
  }

  /// The same for a response without a body.
  package static func unchanged(because reason: String, status: Int = 204) -> Reply {
    Reply(.none, status: status).warningInHeaders([reason]).unchanged()
  }

  /// For responses in whose bodies clients of Vault expect no warnings. Only printable ASCII is sent.
  package func warningInHeaders(_ warnings: [String]) -> Reply {
    var reply = self
    reply.headers += warnings.map { Self.header(forWarning: $0.utf8) }
    return reply
  }

  /// Replaces what is not printable ASCII.
  package static func header(forWarning text: some Sequence<UInt8>) -> (name: String, value: String) {
    (warningHeader, String(decoding: text.map { (32...126).contains($0) ? $0 : UInt8(ascii: "?") }, as: UTF8.self))
  }

  /// The response to a write that has no data: none without warnings.
  package static func warnings(_ texts: [String]) -> Reply { texts.isEmpty ? .none : .data(.null, warnings: texts) }

  /// The same with warnings that Vault does not have. Alone, those keep the status 204, which clients rely on.
  package static func warnings(_ texts: [String], notes: [String]) -> Reply {
    texts.isEmpty ? Reply(.none, warnings: notes, status: 204) : .warnings(texts + notes)
  }

  /// Only a warning: an envelope with `data: null`.
  package static func warning(_ text: String, status: Int? = nil) -> Reply {
    Reply(.data(.null), warnings: [text], status: status)
  }
}

/// A secret that must be revoked at the end of its lease, with the data that the kernel needs to renew and revoke it.
package struct LeaseRequest: Sendable, Equatable {
  /// The engine's name for this kind of secret. The engine gets it back to renew or revoke the secret.
  package var kind: String
  /// The data by which the engine finds the secret again. It is stored encrypted and never sent to clients.
  package var internalData: JSONObject
  /// The TTL from now on, from the engine's settings or the client; zero for the mount's default. The kernel caps it.
  package var ttl: TimeSpan
  /// The maximum TTL that the engine allows, from `issued` on; zero for the mount's maximum.
  package var maxTTL: TimeSpan
  package var renewable: Bool
  /// The time at which the secret was created. The kernel sets it when it renews or revokes the lease.
  package var issued: Timestamp?
  /// The ID of the lease, which the kernel sets then, too.
  package var id: String = ""
  /// The secret is revoked at once if its client has hung up or was told that the request takes too long.
  package var needsWaitingClient: Bool = false
  /// Writes to the engine's storage, with absolute keys, that are committed together with the lease. An engine can use
  /// them to delete its record of an unfinished secret at the moment in which the lease takes over. If a precondition
  /// fails, no lease is created and the kernel asks the engine to revoke the secret.
  package var writesWithLease = WriteBatch()

  package init(kind: String, internalData: JSONObject, ttl: TimeSpan, maxTTL: TimeSpan, renewable: Bool) {
    self.kind = kind
    self.internalData = internalData
    self.ttl = ttl
    self.maxTTL = maxTTL
    self.renewable = renewable
  }
}

/// An envelope's `auth` object. Code that passes it on need not know its type.
package protocol AuthResponse: Sendable {
  var authObject: JSONText { get }
}

/// A login that waits in the kernel for its second factor. Its content is private to the kernel.
package protocol PendingLogin: Sendable {}

/// A login that an auth method accepted. The kernel creates the entity and the token.
package struct LoginGrant: Sendable, Equatable {
  package struct Token: Sendable, Equatable {
    package let accessor: String
    package let entityID: String
    package let issued: Timestamp

    package init(accessor: String, entityID: String, issued: Timestamp) {
      self.accessor = accessor
      self.entityID = entityID
      self.issued = issued
    }
  }

  /// The name by which this auth method identifies the user, for the entity's alias. Empty for no alias.
  package var aliasName: String
  /// The same name in another letter case belongs to somebody else, so it must not find this alias.
  package var isAliasExact = false
  /// The auth method's metadata for the alias. Each login replaces it.
  package var aliasMetadata: StringMap<String> = [:]
  /// The custom metadata for an alias that has none yet. Later, only operators change it.
  package var customAliasMetadata: StringMap<String> = [:]
  package var displayName: String
  package var policies: [String]
  package var noDefaultPolicy = false
  package var metadata: StringMap<String> = [:]
  package var ttl: TimeSpan = .zero
  package var maxTTL: TimeSpan = .zero
  package var explicitMaxTTL: TimeSpan = .zero
  package var period: TimeSpan = .zero
  package var numberOfUses: Int64 = 0
  package var boundCIDRs: [String] = []
  /// Nil for the mount's token type.
  package var tokenType: TokenType?
  package var renewable = true
  package var groupAliases: [String] = []
  /// The role of this login, for quotas. Nil if it is the role that the request names.
  package var role: String?
  /// Data that the auth method gets back when the token is renewed.
  package var internalData: JSONObject = [:]
  /// The `data` of the response that has the token.
  package var responseData: JSONText?
  /// The kernel sets it when it renews the login's token.
  package var token: Token?

  package init(aliasName: String, displayName: String, policies: [String]) {
    self.aliasName = aliasName
    self.displayName = displayName
    self.policies = policies
  }
}
