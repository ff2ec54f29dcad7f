package import EngineAPI
package import Primitives

/// A request to create a token with another token.
package struct TokenRequest: Sendable, Equatable {
  /// The ID of the new token; nil for a random one.
  package var id: String?
  /// Empty for the policies of the parent.
  package var policies: [String] = []
  package var metadata: StringMap<String>?
  package var noParent = false
  package var noDefaultPolicy = false
  package var renewable = true
  /// Clients can send negative values here and in the other TTLs. `draft` refuses them.
  package var ttl: TimeSpan = .zero
  package var explicitMaxTTL: TimeSpan = .zero
  package var period: TimeSpan = .zero
  package var displayName = ""
  package var numberOfUses: Int64 = 0
  /// `service`, `batch` or empty, as the client sent it.
  package var type = ""
  package var entityAlias = ""
  /// The API path of the request, for example `auth/token/create`.
  package var path: String
  /// True for the path that always creates orphans.
  package var isOrphanPath = false

  package init(path: String) { self.path = path }
}

/// The entity of a new token, with its policies.
package struct AliasedEntity: Sendable, Equatable {
  package var id: String
  package var policies: [String]

  package init(id: String, policies: [String]) {
    self.id = id
    self.policies = policies
  }
}

/// The caller's permissions and the mount's settings for a new token.
package struct TokenIssueContext: Sendable {
  /// True if the caller has `sudo` on the path or is root.
  package var hasSudo: Bool
  package var defaultTTL: TimeSpan
  package var maxTTL: TimeSpan
  package var policyExists: @Sendable (String) -> Bool
  /// What the caller's token gets from its entity and groups.
  package var identityPolicies: [String] = []
  /// Returns the entity with this alias of the token auth method, and creates it if necessary. Nil if the server has no
  /// identity engine.
  package var entity: (@Sendable (_ alias: String) throws -> AliasedEntity)?

  package init(
    hasSudo: Bool, defaultTTL: TimeSpan, maxTTL: TimeSpan, policyExists: @escaping @Sendable (String) -> Bool,
    entity: (@Sendable (_ alias: String) throws -> AliasedEntity)? = nil
  ) {
    self.entity = entity
    self.hasSudo = hasSudo
    self.defaultTTL = defaultTTL
    self.maxTTL = maxTTL
    self.policyExists = policyExists
  }
}

/// A new token before it has an ID and is stored.
package struct TokenDraft: Sendable, Equatable {
  package var entry: TokenEntry
  package var isOrphan: Bool
  package var warnings: [String]
}

extension TokenRequest {
  /// Applies the rules for creating a token with another token, including those of a role.
  /// - Throws: an error for invalid requests. Clients match these messages.
  package func draft(
    parent: TokenEntry, in namespace: NamespaceID, role: TokenRole? = nil, under context: TokenIssueContext,
    now: Timestamp
  ) throws(EngineError) -> TokenDraft {
    if parent.type == .batch { throw .invalid("batch tokens cannot create more tokens") }
    if parent.purpose == .access { throw .invalid("tokens for temporary access cannot create more tokens") }
    if parent.numberOfUses != 0 { throw .invalid("restricted use token cannot generate child tokens") }
    if !entityAlias.isEmpty {
      guard let role else { throw .invalid("'entity_alias' is only allowed in combination with token role") }
      guard role.allows(entityAlias: entityAlias) else { throw .invalid("invalid 'entity_alias' value") }
    }

    var parent = parent
    if parent.namespaceID != namespace {
      guard context.hasSudo else {
        throw .invalid("root or sudo privileges required to directly generate a token in a child namespace")
      }
      // The maker's names would mean other policies there.
      parent.policies = ["default"]
    }
    if !namespace.isRoot { try checkForTenant() }

    let type = try tokenType(role)
    var warnings = try checkID(context)
    let isOrphan = role.map(\.orphan) ?? (isOrphanPath || noParent)
    if noParent && !isOrphan {
      throw EngineError.invalid(
        "no_parent has no effect with a role that has orphan=false: leave it out, or use a role with orphan=true"
      ).concerning("no_parent")
    }
    let sharesEntity = !isOrphan && entityAlias.isEmpty && !parent.entityID.isEmpty && parent.namespaceID == namespace
    let chosen = try choosePolicies(parent: parent, role: role, sharesEntity: sharesEntity, context)
    let policies = chosen.own
    if type == .batch && policies.contains("root") { throw .invalid("batch tokens cannot be root tokens") }
    if role == nil && noParent && !isOrphanPath && !context.hasSudo {
      throw .invalid("root or sudo privileges required to create orphan token")
    }

    if explicitMaxTTL < .zero { throw .invalid("explicit_max_ttl must be positive") }
    if period < .zero { throw .invalid("period must be positive") }
    if period > .zero && !context.hasSudo {
      throw .invalid("root or sudo privileges required to create periodic token")
    }
    if ttl < .zero { throw .invalid("ttl must be positive") }

    var entry = TokenEntry(
      isOrphan ? .orphan(loginTime: parent.inheritedLoginTime, role: role) : .child(of: parent, role: role),
      in: namespace, type: type,
      path: role?.tokenPath ?? path, policies: policies, now: now)
    entry.namedIdentityPolicies = chosen.ofIdentity
    entry.displayName = Self.displayName(displayName)
    entry.metadata = metadata
    entry.explicitMaxTTL = explicitMaxTTL
    entry.period = period
    entry.grantedUses = numberOfUses
    entry.renewable = renewable && type == .service
    if let role {
      entry.role = role.name
      if !role.renewable { entry.renewable = false }
      if role.numberOfUses > 0, numberOfUses == 0 || role.numberOfUses < numberOfUses {
        entry.grantedUses = role.numberOfUses
      }
    }
    entry.numberOfUses = entry.grantedUses

    warnings += try limitLife(&entry, parent: parent, role: role, context)
    warnings += policies.filter { $0 != "root" && !context.policyExists($0) }.map {
      "Policy \"\($0)\" does not exist"
    }
    return TokenDraft(entry: entry, isOrphan: isOrphan, warnings: warnings)
  }

  private func checkForTenant() throws(EngineError) {
    // A refused duplicate would tell about the tokens of other namespaces.
    if id?.isEmpty == false { throw .invalid("token IDs can only be manually specified in the root namespace") }
    for name in policies.map(PolicyNames.normalized) {
      if name == "root" { throw .invalid("root tokens may only be created in the root namespace") }
      if name.utf8.split(separator: UInt8(ascii: "/")).contains(where: { $0.elementsEqual("..".utf8) }) {
        throw .invalid("policy names cannot refer to another namespace")
      }
    }
  }

  private func tokenType(_ role: TokenRole?) throws(EngineError) -> TokenType {
    // Vault's command line always sends `service`, so only `batch` is the caller's choice.
    if type == "batch", role?.kind == .service {
      throw EngineError.invalid(
        "type=batch has no effect with a role that has token_type=service: leave it out, or use a role with "
          + "token_type=default-service"
      ).concerning("type")
    }
    let isCounted = (role?.numberOfUses ?? 0) > 0
    let wanted =
      switch role?.kind {
      case .service: "service"
      case .batch: "batch"
      case .defaultBatch: type.isEmpty && !isCounted ? "batch" : type
      case .defaultService, nil: type
      }
    switch wanted {
    case "", "service":
      if numberOfUses < 0 { throw .invalid("number of uses cannot be negative") }
      return .service
    case "batch":
      if explicitMaxTTL != .zero { throw .invalid("batch tokens cannot have \"explicit_max_ttl\" set") }
      if numberOfUses != 0 { throw .invalid("batch tokens cannot have \"num_uses\" set") }
      if period != .zero { throw .invalid("batch tokens cannot have \"period\" set") }
      if isCounted { throw TokenRole.uncountedUses }
      return .batch
    default: throw .invalid("invalid 'token_type' value")
    }
  }

  private func checkID(_ context: TokenIssueContext) throws(EngineError) -> [String] {
    guard let id, !id.isEmpty else { return [] }
    if !context.hasSudo { throw .invalid("root or sudo privileges required to specify token id") }
    for prefix in Self.reservedPrefixes where id.hasPrefix(prefix) {
      throw .invalid("custom token ID cannot have the '\(prefix)' prefix")
    }
    if id.utf8.contains(UInt8(ascii: ".")) { throw .invalid("custom token ID cannot have a '.' in the value") }
    return ["A token with a custom ID is only as secure as the ID: use a long random value"]
  }

  private static let reservedPrefixes = ["hvs.", "hvb.", "hvr.", "s.", "b.", "r."]

  private func limitLife(
    _ entry: inout TokenEntry, parent: TokenEntry, role: TokenRole?, _ context: TokenIssueContext
  ) throws(EngineError) -> [String] {
    var warnings: [String] = []
    let terms = RenewalTerms(of: entry, role: role)
    let explicitMaxTTL = terms.explicitMaxTTL
    let period = terms.period
    let ttl = self.ttl > .zero ? self.ttl : role?.ttl ?? .zero
    if let role, entry.type == .service {
      if entry.explicitMaxTTL > .zero && role.explicitMaxTTL.value > .zero {
        warnings.append(
          "Explicit max TTL specified both during creation call and in role; using the lesser value of "
            + "\(explicitMaxTTL.seconds) seconds")
      }
      if entry.period > .zero && role.period.value > .zero {
        warnings.append(
          "Period specified both during creation call and in role; using the lesser value of \(period.seconds) seconds")
      }
    }
    // Only root tokens may have no expiry, and only if request and role contain no TTL.
    if ttl > .zero || period > .zero || terms.methodMaxTTL > .zero || !entry.isRoot {
      var limits = EffectiveTTL.Limits(defaultTTL: context.defaultTTL, maxTTL: context.maxTTL)
      limits.explicitMaxTTL = explicitMaxTTL
      limits.methodMaxTTL = terms.methodMaxTTL
      if entry.type == .service {
        limits.period = period
      } else {
        // Nobody can renew a batch token, so it lives for one period at most.
        limits.methodMaxTTL = RenewalTerms.lesser(terms.methodMaxTTL, period)
      }
      guard let effective = EffectiveTTL.granted(ttl, within: limits, age: .zero) else {
        throw .invalid("no time to live is left")
      }
      // The request's TTL also shortens the first period of a periodic token.
      entry.ttl = RenewalTerms.lesser(effective.ttl, self.ttl)
      warnings += effective.warnings
    } else if explicitMaxTTL > .zero {
      entry.ttl = explicitMaxTTL
    }
    if entry.ttl == .zero {
      if parent.expireTime != nil { throw .invalid("expiring root tokens cannot create non-expiring root tokens") }
      entry.renewable = false
    } else {
      entry.expireTime = entry.creationTime + entry.ttl
    }
    entry.creationTTL = entry.ttl
    return warnings
  }

  /// `token`, or `token-` and the requested name, in which all characters other than letters and digits become dashes.
  private static func displayName(_ requested: String) -> String {
    if requested.isEmpty { return "token" }
    var name = "token-" + String(requested.unicodeScalars.map { isPlain($0) ? Character($0) : "-" })
    if name.utf8.last == UInt8(ascii: "-") { name.removeLast() }
    return name
  }

  private static func isPlain(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar {
    case "a"..."z", "A"..."Z", "0"..."9", "-": true
    default: false
    }
  }
}
