internal import EngineAPI
internal import Kernel
internal import Leases
internal import Primitives
internal import Tokens

extension SystemEngine {
  static let leaseInventoryRoutes: [Route<SystemEngine>] = [
    Route(
      "leases/detailed/", traits: [.sudo, .everyNamespace], fields: KeyPage.fields,
      summary: "List the leases of all secrets engines with their holders",
      help: "Folders that have a `deny` below sys/leases/lookup/ are left out.", [.list: { try listAllLeases($1) }]),
    Route(
      "leases/self/", traits: [.noPolicy, .everyNamespace], fields: KeyPage.fields,
      summary: "List the leases of the caller's token",
      help: "Every token may do this, unless a policy denies the path.",
      permits: { try !$0.origin.denies(.list, "sys/leases/self/") }, [.list: { try listOwnLeases($1) }]),
  ]

  private static func listAllLeases(_ call: Call) throws -> Reply {
    guard let token = try call.session.token else { throw EngineError.denied }
    return try call.leases.listAll(
      call, viewer: token.namespaceID, filter: try call.origin.nameFilter(.scan, "sys/leases/lookup/"),
      personName: try call.namespace.personName)
  }

  private static func listOwnLeases(_ call: Call) throws -> Reply {
    guard let token = try call.session.token else {
      throw EngineError.denied
    }
    return try call.leases.list(call, ownedBy: token)
  }
}
