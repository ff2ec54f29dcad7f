internal import EngineAPI
package import HTTPServer
internal import Kernel
internal import Primitives

/// What decides whether a client may restore, and is known before its snapshot is read.
package struct RestoreRequest: Sendable {
  package let token: String
  /// Below the API's prefix.
  package let path: String
  package let clientAddress: String

  package init(token: String, path: String, clientAddress: String) {
    self.token = token
    self.path = path
    self.clientAddress = clientAddress
  }
}

/// Keeps the snapshots that clients send in files. Those have no size limit, so only a token that may restore gets one.
extension HTTPGateway {
  private static let snapshotPaths: StringSet = [
    "/v1/sys/storage/raft/snapshot", "/v1/sys/storage/raft/snapshot-force",
  ]

  package func spoolFolder(for head: HTTPRequest) -> SpoolFolder? { spoolFolder(for: head, if: permits) }

  func spoolFolder(for head: HTTPRequest, if permits: (RestoreRequest) -> Bool) -> SpoolFolder? {
    guard let spool, Self.snapshotPaths.contains(head.path), ["POST", "PUT"].contains(head.method) else { return nil }
    let behaviour = behaviour(head.listener)
    guard let token = try? Self.token(head.headers, atMost: behaviour.maxTokenBytes), !token.isEmpty,
      let path = try? Self.path(head.path, .update),
      let client = try? Forwarding.client(of: head, behaviour.forwarding)
    else { return nil }
    return permits(RestoreRequest(token: token, path: path, clientAddress: client.address)) ? spool : nil
  }

  /// False also if this node cannot tell. The pipeline decides again when the request is complete.
  package func permits(_ restore: RestoreRequest) -> Bool {
    node.grantsUpdate(of: restore.path, to: restore.token, from: restore.clientAddress)
  }
}

extension SpoolFile {
  /// The same for the kernel, with errors for clients.
  var source: ByteSource {
    ByteSource(count: count) { receive in
      do { try self.read(receive) } catch let error as SpoolError {
        throw EngineError(status: error.isFull ? 507 : 500, messages: [error.description])
      }
    }
  }
}
