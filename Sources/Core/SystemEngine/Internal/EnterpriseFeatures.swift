internal import EngineAPI
internal import Kernel
internal import Primitives

/// Routes of Vault Enterprise. Clients use them to detect the features of a server, and know this error.
extension SystemEngine {
  static let enterpriseRoutes: [Route<SystemEngine>] =
    [
      route("license/status", [.read]),
      route("policies/egp/", [.list]), route("policies/egp/{name...}", [.read, .update, .delete]),
      route("policies/rgp/", [.list]), route("policies/rgp/{name...}", [.read, .update, .delete]),
      route("managed-keys/{type}/", [.list]), route("managed-keys/{type}/{name}", [.read, .update, .delete]),
      route("managed-keys/{type}/{name}/test/sign", [.update]),
      route("mfa/method/", [.list]), route("mfa/method/{type}/{name}", [.read, .update, .delete]),
      route("mfa/method/totp/{name}/generate", [.read]), route("mfa/method/totp/{name}/admin-generate", [.update]),
      route("mfa/method/totp/{name}/admin-destroy", [.update]),
      route("sealwrap/rewrap", [.read, .update]),
      route("replication/dr/status", [.read], .unauthenticated),
      route("replication/performance/status", [.read], .unauthenticated),
      route("replication/recover", [.update]), route("replication/reindex", [.update]),
    ]
    + ["", "dr/", "performance/"].flatMap { kind in
      replicationSteps.map { step in route(RoutePattern(stringLiteral: "replication/\(kind)\(step)"), [.update]) }
    }

  /// It must come before `plugins/reload/{type}/{name}`, which matches its path, too.
  static let reloadStatusRoute = route("plugins/reload/backend/status", [.read])

  private static let replicationSteps = [
    "primary/demote", "primary/disable", "primary/enable", "primary/revoke-secondary", "primary/secondary-token",
    "secondary/disable", "secondary/enable", "secondary/promote", "secondary/update-primary",
  ]

  private static func route(
    _ pattern: RoutePattern, _ operations: [Operation], _ traits: RouteTraits = []
  ) -> Route<SystemEngine> {
    let handler: Route<SystemEngine>.Handler = { _, _ in throw EngineError.notFound("enterprise-only feature") }
    return Route(
      pattern, traits: traits.union([.hidden, .freeFields]), summary: "Not supported",
      Dictionary(uniqueKeysWithValues: operations.map { ($0, handler) }))
  }
}
