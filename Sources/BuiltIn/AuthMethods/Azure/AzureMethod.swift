package import EngineAPI
internal import Primitives
internal import StorageAPI
internal import TokenIssuers

/// The auth method for managed identities of Azure. A machine gets a token from Azure, and the server verifies it with
/// the public keys of the tenant.
package enum AzureLogins {
  /// Where the keys of a tenant are, and who signs its tokens.
  package struct Authority: Sendable {
    package var keys: String
    package var issuer: String

    package init(keys: String, issuer: String) {
      self.keys = keys
      self.issuer = issuer
    }
  }

  /// - Parameter authority: nil for an unknown `environment`. Without one, it is empty.
  package static func type(
    authority: @escaping @Sendable (_ environment: String, _ tenantID: String) -> Authority?
  ) -> EngineType {
    EngineType(name: "azure", mountClass: .auth, version: "v1.0.0+builtin.coffer") {
      MountedEngine(AzureMethod(context: $0, authority: authority))
    }
  }
}

/// One mount of the auth method. Its storage keys:
///
/// - `config`: an `AzureConfiguration`;
/// - `role/NAME`: an `AzureRole`. The name is in lower case.
final class AzureMethod: Engine {
  typealias FindAuthority = @Sendable (_ environment: String, _ tenantID: String) -> AzureLogins.Authority?

  static let names: NameForm = .lowercased
  static let routes = loginRoutes + configurationRoutes + roleRoutes

  /// A stored configuration with the cached keys of its tenant.
  struct Tenant: Sendable {
    let configuration: AzureConfiguration
    let index: CommitIndex
    let issuer: String
    let keys: RemoteKeySet
  }

  let context: MountContext
  let authority: FindAuthority
  private let roleCache = DecodedRecords<AzureRole>()
  private let active = Locked<Tenant?>(nil)

  init(context: MountContext, authority: @escaping FindAuthority) {
    self.context = context
    self.authority = authority
  }

  var storage: StorageView { context.storage }
  var configuration: StoredRecord<AzureConfiguration> { StoredRecord(storage, AzureConfiguration.key) }
  var roles: StoredCollection<AzureRole> { StoredCollection(storage, "role/", cache: roleCache) }

  /// Nil if the mount is not configured.
  func tenant() throws -> Tenant? {
    guard let stored = try storage.get(AzureConfiguration.key) else { return nil }
    if let tenant = active.withLock({ $0 }), tenant.index == stored.index { return tenant }
    let configuration = try AzureConfiguration(encoded: stored.bytes)
    guard let authority = authority(configuration.environment, configuration.tenantID) else {
      throw StoreError.damaged("the configuration cannot be read: write it again or restore a snapshot")
    }
    let location = RemoteLocation(url: authority.keys)
    let new = Tenant(
      configuration: configuration, index: stored.index, issuer: authority.issuer,
      keys: .keySet(at: location, http: context.http, now: context.clock.now()))
    return active.withLock { current in
      // Concurrent requests share the first one, and with it the limit on fetches.
      if let current, current.index == stored.index { return current }
      current = new
      return new
    }
  }
}
