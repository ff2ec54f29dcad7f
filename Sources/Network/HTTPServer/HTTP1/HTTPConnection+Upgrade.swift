internal import CSystem
internal import Primitives

/// A handler that can continue HTTP/1.1 connections with another protocol (RFC 9110, section 7.8).
package protocol HTTPUpgradeHandler: HTTPHandler {
  /// The protocol's name in the field `Upgrade`.
  var upgradeProtocol: String { get }

  /// Gets the connection after `handle` has returned status 101. The server's limits no longer apply to it, and it
  /// stays open when the server stops.
  func take(_ connection: UpgradedConnection, of request: HTTPRequest)
}

extension HTTPConnection {
  func upgrade(_ request: HTTPRequest, for handler: any HTTPUpgradeHandler, _ worker: Worker) -> Outcome {
    epoll_ctl(reactor.epoll, EPOLL_CTL_DEL, descriptor, nil)
    reactor.registry.remove(token, served: served, failed: failed)
    let head =
      "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: \(handler.upgradeProtocol)\r\n\r\n"
    let upgraded = UpgradedConnection(transport)
    upgraded.enqueue(worker.output + head.utf8, limit: .max)
    worker.output.removeAll(keepingCapacity: true)
    upgraded.flush()
    handler.take(upgraded, of: request)
    return .transferred
  }
}
