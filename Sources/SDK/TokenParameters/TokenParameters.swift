package import EngineAPI
package import Primitives

/// The settings for the tokens that a login with a role or user creates: the `token_…` fields that all auth methods
/// share.
package struct TokenParameters: Sendable, Equatable {
  /// The value of `token_type`.
  package enum Kind: String, Choice {
    case `default` = "default"
    case service, batch
    case defaultService = "default-service"
    case defaultBatch = "default-batch"
  }

  package var policies: [String] = []
  package var ttl = TimeSpan.zero
  package var maxTTL = TimeSpan.zero
  package var explicitMaxTTL = TimeSpan.zero
  package var period = TimeSpan.zero
  package var numberOfUses: Int64 = 0
  package var noDefaultPolicy = false
  /// The clients that can log in and use the tokens. Empty means all clients.
  package var boundCIDRs: [AddressBlock] = []
  package var kind = Kind.default
  package var aliasMetadata: StringMap<String> = [:]
  /// The Kubernetes roles about which the holders of the tokens may ask, as `MOUNT/ROLE`.
  package var checkedRoles: [String] = []
  /// The legacy field names that the last writes used. Responses show these values under both names.
  package var legacyNames: LegacyFieldNames = []

  package init() {}

  /// Whether a client with this address can log in. The address has no port.
  package func admits(_ remoteAddress: String) -> Bool {
    boundCIDRs.isEmpty || boundCIDRs.contains { $0.contains(remoteAddress) }
  }

  /// - Throws: 403 unless the client of this login has an address that `admits` accepts.
  package func checkAddress(of call: Call) throws(EngineError) {
    if admits(call.remoteAddress) { return }
    throw .denied.privatelyBecause("the client's address is not in token_bound_cidrs")
  }

  /// Sets the token parameters of a login.
  package func fill(_ grant: inout LoginGrant) {
    grant.policies = policies
    grant.noDefaultPolicy = noDefaultPolicy
    setTTLs(of: &grant)
    grant.numberOfUses = numberOfUses
    grant.boundCIDRs = boundCIDRs.map(\.description)
    grant.customAliasMetadata = aliasMetadata
    switch kind {
    case .default: grant.tokenType = nil
    case .service, .defaultService: grant.tokenType = .service
    case .batch, .defaultBatch: grant.tokenType = .batch
    }
  }

  /// The login with the current TTLs, for the renewal of its token.
  ///
  /// - Throws: if the policies have changed since the login.
  package func renew(_ login: LoginGrant) throws(EngineError) -> LoginGrant {
    // The token's policies are sorted and can contain an added `default`. Policy names are case-insensitive.
    func normalized(_ names: [String]) -> StringSet {
      StringSet(names.map { $0.lowercased() }).subtracting(["default", ""])
    }
    guard normalized(policies) == normalized(login.policies) else {
      throw .invalid("policies have changed, not renewing")
    }
    return withCurrentTTLs(of: login)
  }

  /// The login with the current TTLs, even if the policies have changed.
  package func withCurrentTTLs(of login: LoginGrant) -> LoginGrant {
    var renewed = login
    setTTLs(of: &renewed)
    return renewed
  }

  private func setTTLs(of grant: inout LoginGrant) {
    grant.ttl = ttl
    grant.maxTTL = maxTTL
    grant.explicitMaxTTL = explicitMaxTTL
    grant.period = period
  }
}

extension TokenParameters {
  /// Deprecated field names without the prefix `token_`. Each auth method accepts some of them.
  package struct LegacyFieldNames: OptionSet, Sendable, Hashable {
    package let rawValue: Int
    package init(rawValue: Int) { self.rawValue = rawValue }

    package static let policies = LegacyFieldNames(rawValue: 1 << 0)
    package static let ttl = LegacyFieldNames(rawValue: 1 << 1)
    package static let maxTTL = LegacyFieldNames(rawValue: 1 << 2)
    package static let period = LegacyFieldNames(rawValue: 1 << 3)
    package static let numberOfUses = LegacyFieldNames(rawValue: 1 << 4)
    package static let boundCIDRs = LegacyFieldNames(rawValue: 1 << 5)
    package static let all: LegacyFieldNames = [.policies, .ttl, .maxTTL, .period, .numberOfUses, .boundCIDRs]
  }
}
