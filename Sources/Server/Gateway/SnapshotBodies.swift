internal import EngineAPI
package import HTTPServer
internal import Kernel
internal import Primitives

extension SpoolFolder {
  /// Keeps the snapshots that clients send in files.
  package static func forSnapshots(in folder: String) -> SpoolFolder {
    SpoolFolder(folder, requestPaths: ["/v1/sys/storage/raft/snapshot", "/v1/sys/storage/raft/snapshot-force"])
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
