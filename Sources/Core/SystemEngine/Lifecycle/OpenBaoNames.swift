internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// OpenBao's names for the routes that make a root token or new keys. Its responses have an envelope.
private enum OpenBaoNames {
  static let byPattern: StringMap<String> = [
    "generate-root/attempt": "generate-root-token/attempt", "generate-root/update": "generate-root-token/update",
    "rekey/init": "rotate/root/init", "rekey/update": "rotate/root/update", "rekey/verify": "rotate/root/verify",
    "rekey/backup": "rotate/root/backup", "rekey-recovery-key/init": "rotate/recovery/init",
    "rekey-recovery-key/update": "rotate/recovery/update", "rekey-recovery-key/verify": "rotate/recovery/verify",
    "rekey/recovery-key-backup": "rotate/recovery/backup",
  ]

  /// `bao operator rotate-keys -cancel` sends no nonce, which only guards against callers without a token.
  static let cancellations: StringMap<Route<SystemEngine>.Handler> = [
    "rotate/root/init": cancellation(.barrier), "rotate/recovery/init": cancellation(.recovery),
  ]

  private static func cancellation(_ target: RekeyTarget) -> Route<SystemEngine>.Handler {
    { _, call in try SystemEngine.cancelAnyRekey(call, target) }
  }

  static func inEnvelope(_ handler: @escaping Route<SystemEngine>.Handler) -> Route<SystemEngine>.Handler {
    { engine, call in
      var reply = try handler(engine, call)
      if case .plain(let body) = reply.content { reply.content = .data(body) }
      return reply
    }
  }
}

extension SystemEngine {
  /// Adds the routes under OpenBao's names. What a policy restricts under Vault's name is restricted there, too. In the
  /// other direction only approvals count, so that a `deny` for `sys/rotate/*` does not close `sys/rekey`.
  static func withOpenBaoNames(_ routes: [Route<SystemEngine>]) -> [Route<SystemEngine>] {
    var all: [Route<SystemEngine>] = []
    for var route in routes {
      guard let name = OpenBaoNames.byPattern[route.pattern.description] else {
        all.append(route)
        continue
      }
      let hasPolicies = !route.traits.contains(.unauthenticated)
      var handlers = route.handlers
      if let cancel = OpenBaoNames.cancellations[name] { handlers[.delete] = cancel }
      let earlier = route.otherPaths
      let twin = Route<SystemEngine>(
        RoutePattern(stringLiteral: name), otherNames: hasPolicies ? [route.pattern] : [],
        traits: route.traits.subtracting(.unauthenticatedIfConfigured).union(.hidden), fields: route.fields,
        summary: route.summary, otherPaths: earlier, handlers.mapValues { OpenBaoNames.inEnvelope($0) })
      if hasPolicies {
        route.otherPaths = { @Sendable engine, call in
          let paths = try earlier?(engine, call) ?? []
          return try paths + call.withFactors([name])
        }
      }
      all += [route, twin]
    }
    return all
  }
}
