internal import EngineAPI
package import HTTPServer
package import Kernel
internal import Primitives

extension HTTPGateway {
  private static let snapshotPaths: StringSet = [
    "/v1/sys/storage/raft/snapshot", "/v1/sys/storage/raft/snapshot-force",
  ]

  /// Keeps the snapshots that clients send in files. Unauthenticated clients must not use up the data volume, so it
  /// needs a token.
  package static func spoolForSnapshots(to node: Node, in folder: SpoolFolder) -> SpoolChoice {
    { path, headers, address in
      guard snapshotPaths.contains(path), let token = try? token(headers, atMost: 8 << 10), !token.isEmpty else {
        return nil
      }
      // A standby cannot tell until it serves reads.
      let isTrusted = node.isValid(token: token, from: address) ?? !node.isSealed
      return isTrusted ? folder : nil
    }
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
