package import EngineAPI
internal import Identity
internal import Kernel
package import Primitives

/// The identity engine: entities, their aliases and groups, and signed identity tokens for other systems. It is mounted
/// once, at `identity/`.
package struct IdentityEngine: Engine {
  package static let names: NameForm = .exact

  package static let type = EngineType(
    name: "identity", mountClass: .secret, version: "v1.0.0+builtin.coffer", isSingleton: true,
    make: { context in
      MountedEngine(
        IdentityEngine(
          oidc: OIDCStore(
            storage: context.storage.view("oidc/"), random: context.random, requestWork: context.requestWork)))
    })

  let oidc: OIDCStore

  package func work(now: Timestamp) throws -> Timestamp? { try oidc.maintainRings(now: now) }

  package static let routes: [Route<IdentityEngine>] =
    entityRoutes + entityAliasRoutes + groupRoutes + groupAliasRoutes + lookupRoutes + mfaRoutes
    + oidcRoutes

  private static let oidcRoutes: [Route<IdentityEngine>] =
    oidcTokenRoutes + oidcKeyRoutes + oidcRoleRoutes + oidcScopeRoutes + oidcAssignmentRoutes + oidcClientRoutes
    + oidcProviderRoutes + oidcDiscoveryRoutes + oidcAuthorizationRoutes + oidcExchangeRoutes + oidcUserInfoRoutes
}

extension Call {
  /// The stored identities and the mounts to which aliases refer.
  var identity: (store: IdentityStore, mounts: MountTable) {
    get throws {
      let namespace = try namespace
      return (namespace.identity, namespace.mounts)
    }
  }
}
