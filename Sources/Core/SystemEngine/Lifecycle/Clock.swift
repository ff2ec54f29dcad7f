internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

extension SystemEngine {
  static let clockRoutes: [Route<SystemEngine>] = [
    Route(
      "clock", summary: "The clock of the node, and the time that it trusts",
      [.read: { .data(try $1.active.session.node.timekeeper.status) }]),
    Route(
      "clock/reset", traits: .sudo, summary: "Trust the leader's clock as it is now",
      help: "If the time goes back, tokens and leases that were issued more than an hour after it are revoked.",
      [
        .update: { _, call in
          let (session, state) = try call.active
          try session.node.timekeeper.resetTrustedTime(state)
          return .data(session.node.timekeeper.status)
        }
      ]),
  ]
}
