package import HTTPServer
package import Kernel
internal import Primitives

extension BodyBudget.Reservation: HTTPBodyReservation {}

extension HTTPGateway {
  package func reserveBody(
    of head: HTTPRequest, length: Int?, wake: @escaping @Sendable () -> Void
  ) -> (any HTTPBodyReservation)? {
    let resolved = try? ResolvedRequest(head, behaviour(head.listener))
    return reserveBody(of: resolved, length: length, wake: wake)
  }

  /// - Parameter resolved: nil for a request that the listener refuses. It counts as unauthenticated.
  package func reserveBody(
    of resolved: ResolvedRequest?, length: Int?, wake: @escaping @Sendable () -> Void
  ) -> any HTTPBodyReservation {
    guard let resolved, case let head = resolved.request, head.path.hasPrefix(Self.apiPrefix),
      let path = try? Self.path(head.path, .update),
      let token = try? Self.token(head.headers, atMost: resolved.rules.maxTokenBytes),
      // A standby that serves no reads knows no tokens.
      node.isValid(token: token, from: head.remoteAddress) ?? (!token.isEmpty && !node.isSealed)
    else { return node.reserveUnauthenticatedBody(length, wake: wake) }
    return node.reserveBody(length, for: path, header: head.namespace, wake: wake)
  }
}
