package import EngineAPI
internal import Primitives
internal import StorageAPI
internal import TokenIssuers

/// The auth method for service accounts and machines of Google Cloud.
///
/// An account signs a token itself (the type `iam`), or a machine gets one from Google (`gce`). The server verifies it
/// with the public keys that Google publishes. It needs an account in Google Cloud only for what no token says, such as
/// the labels of a machine.
package enum GCPLogins {
  package static func type(_ cloud: GoogleCloud) -> EngineType {
    EngineType(name: "gcp", mountClass: .auth, version: "v1.0.0+builtin.coffer", engine: GCPMethod.self) {
      MountedEngine(GCPMethod(context: $0, cloud: cloud))
    }
  }
}

/// One mount of the auth method. Its storage keys:
///
/// - `config`: a `GCPConfiguration`;
/// - `role/NAME`: a `GCPRole`. The name is in lower case.
final class GCPMethod: Engine {
  static let names: NameForm = .lowercased
  static let routes = loginRoutes + configurationRoutes + roleRoutes
  /// Accounts whose keys are cached.
  private static let maximumAccounts = 1000

  let context: MountContext
  private let cloud: GoogleCloud
  private let roleCache = DecodedRecords<GCPRole>()
  private let keys = Locked<StringMap<RemoteKeySet>>([:])
  private let account = Locked<CloudAccount?>(nil)

  init(context: MountContext, cloud: GoogleCloud) {
    self.context = context
    self.cloud = cloud.limited(to: context.access)
  }

  var storage: StorageView { context.storage }
  var configuration: StoredRecord<GCPConfiguration> { StoredRecord(storage, GCPConfiguration.key) }
  var roles: StoredCollection<GCPRole> { StoredCollection(storage, GCPRole.folder, cache: roleCache) }

  /// The stored configuration, with the access tokens that the server got for it.
  func cloudAccount() throws -> CloudAccount {
    let stored = try storage.get(GCPConfiguration.key)
    if let account = account.withLock({ $0 }), account.index == stored?.index { return account }
    let configuration = try stored.map { try GCPConfiguration(encoded: $0.bytes) } ?? GCPConfiguration()
    let new = CloudAccount(configuration, index: stored?.index, cloud: cloud, http: context.http)
    account.withLock { $0 = new }
    return new
  }

  /// The keys of tokens that this account has signed itself.
  func keySet(of account: ServiceAccountName, now: Timestamp) throws -> RemoteKeySet {
    try keySet(at: "/service_accounts/v1/jwk/" + PercentEncoding.encode(account.email, keeping: "@"), now: now)
  }

  /// The keys of the tokens that Google gives to machines.
  func keySetOfGoogle(now: Timestamp) throws -> RemoteKeySet { try keySet(at: "/oauth2/v3/certs", now: now) }

  private func keySet(at path: String, now: Timestamp) throws -> RemoteKeySet {
    let url = try cloudAccount().endpoint(of: .publicKeys) + path
    return keys.withLock { keys in
      if let set = keys[url] { return set }
      // Whoever may log in chooses the account, so the number must have a limit.
      if keys.count >= Self.maximumAccounts { keys = [:] }
      let set = RemoteKeySet.keySet(at: RemoteLocation(url: url), http: context.http, now: now)
      keys[url] = set
      return set
    }
  }
}
