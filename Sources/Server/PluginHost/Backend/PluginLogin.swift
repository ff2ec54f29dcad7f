internal import EngineAPI
internal import JSONText
internal import PluginAPI
internal import Primitives
internal import Protobuf

/// Converts between the SDK's message `Auth` and a `LoginGrant`.
enum PluginLogin {
  /// The entity ID that a plugin names is ignored: only an alias of its own mount leads to an entity.
  /// - Parameter path: that of the login, below the mount.
  static func grant(_ auth: ProtobufMessage, path: String) throws -> LoginGrant {
    let alias = try auth.message(11)
    guard alias?.text(3) != "" else { throw EngineError.misbehaviour("its alias has no name") }
    guard auth.int(9) >= 0 else { throw EngineError.misbehaviour("its number of uses is negative") }
    let terms = try auth.message(1)
    var grant = LoginGrant(aliasName: alias?.text(3) ?? "", displayName: auth.text(3), policies: auth.texts(4))
    grant.aliasMetadata = try alias?.map(4) ?? [:]
    grant.customAliasMetadata = try alias?.map(7) ?? [:]
    grant.groupAliases = try auth.messages(12).map { $0.text(3) }.filter { !$0.isEmpty }
    grant.metadata = try auth.map(5)
    grant.role = grant.metadata["role"]
    grant.ttl = terms?.duration(1) ?? .zero
    grant.renewable = terms?.bool(2) ?? false
    grant.maxTTL = terms?.duration(5) ?? .zero
    grant.period = auth.duration(8)
    grant.numberOfUses = auth.int(9)
    grant.boundCIDRs = auth.texts(13)
    grant.explicitMaxTTL = auth.duration(16)
    grant.tokenType = [1: .service, 2: .batch][auth.int(17)]
    grant.noDefaultPolicy = auth.bool(18)
    var record = PluginLoginRecord(path: path, internalData: try auth.object(2) ?? [:])
    record.alias = grant.aliasName
    record.aliasMetadata = grant.aliasMetadata
    record.groups = grant.groupAliases
    grant.internalData = record.stored
    return grant
  }

  static func renewal(of login: LoginGrant, increment: TimeSpan, now: Timestamp) -> BackendRequest {
    let kept = PluginLoginRecord(stored: login.internalData)
    let auth = ProtobufWriter { auth in
      auth.leaseTerms(
        ttl: login.ttl, maxTTL: login.maxTTL, isRenewable: login.renewable, increment: increment,
        issued: login.token?.issued ?? now)
      auth.bytes(2, JSONText(kept.internalData).bytes)
      auth.text(3, login.displayName)
      auth.texts(4, login.policies)
      auth.map(5, login.metadata)
      auth.text(7, login.token?.accessor ?? "")
      auth.int(8, login.period.nanoseconds)
      auth.int(9, login.numberOfUses)
      auth.text(10, login.token?.entityID ?? "")
      if !kept.alias.isEmpty {
        auth.message(11) { alias in
          alias.text(3, kept.alias)
          alias.map(4, kept.aliasMetadata)
        }
      }
      for name in kept.groups { auth.message(12) { $0.text(3, name) } }
      auth.texts(13, login.boundCIDRs)
      auth.texts(14, login.policies)
      auth.int(16, login.explicitMaxTTL.nanoseconds)
    }
    var request = BackendRequest("renew", path: kept.path)
    request.subject = (7, auth)
    return request
  }
}
