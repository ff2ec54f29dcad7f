internal import EngineAPI
internal import JSONText
internal import Primitives

/// Processes requests while the node is sealed or not initialised. Only some routes of the system engine work then.
struct SealedPipeline {
  let node: Node

  func handle(_ request: InboundRequest) -> WireResponse {
    do {
      guard request.path.hasPrefix("sys/"), request.operation != .help,
        let (route, captures) = route(String(request.path.dropFirst(4)))
      else { throw Failures.sealed }
      guard request.body.count <= Exchange.maxUnauthenticatedBodyBytes else { throw Exchange.tooLarge }
      // A sealed node cannot store a wrapped response, and a secret must not be sent unwrapped.
      if request.wrapTTL != nil && request.operation.isWrite && !route.traits.contains(.returnsNodeState) {
        throw EngineError.invalid(
          "answers cannot be wrapped while the server is sealed: leave out the header X-Vault-Wrap-TTL")
      }
      let call = Call(
        id: request.id, operation: request.operation, mountPoint: "sys/", path: String(request.path.dropFirst(4)),
        captures: captures, fields: route.traits.contains(.rawBody) ? [:] : try RequestFields.read(request),
        rawBody: route.traits.contains(.rawBody) ? request.body : [], headers: [:],
        remoteAddress: request.remoteAddress, now: request.received, principal: nil, wrapTTL: nil,
        origin: Session(node: node, state: nil, namespace: nil, inbound: request, token: nil))
      let reply = try route.run(call, isLong: request.body.count > Exchange.largeBytes)
      switch reply.content {
      case .none:
        return WireResponse(status: reply.status ?? 204, contentType: "", headers: reply.headers, body: .bytes([]))
      default:
        return Outcome(.bare(reply), status: reply.status ?? 200).response(log: node.log)
      }
    } catch { return Failures.response(to: error, log: node.log) }
  }

  /// The first matching route that works while sealed. An unsealed node may use another route for the same path.
  private func route(_ path: String) -> (MountedEngine.BoundRoute, StringMap<String>)? {
    for route in node.systemEngine.routes where route.traits.contains(.beforeUnseal) {
      if let captures = route.pattern.match(path) { return (route, captures) }
    }
    return nil
  }
}
