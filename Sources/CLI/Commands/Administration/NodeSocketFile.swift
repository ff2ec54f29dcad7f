package import Client
package import CommandFramework
internal import JSONText
internal import Primitives

/// The Unix socket of a local server, in its data folder.
package enum NodeSocketFile {
  package static let name = "operator.sock"

  /// A client that uses the socket of the same server. Nil if there is no such socket, or this user cannot use it.
  package static func client(of server: APIClient, _ call: Invocation) -> APIClient? {
    guard let cluster = cluster(of: server),
      case .success(let sockets) = call.environment.files.read("/proc/net/unix")
    else { return nil }
    for path in paths(String(decoding: sockets, as: UTF8.self)) where call.environment.ownsFile(path) {
      guard let address = try? ServerAddress("unix://" + path) else { continue }
      var configuration = ClientConfiguration(address: address)
      // Any user can create a socket with this name, so the client sends no token and no unseal key before it is
      // checked.
      configuration.namespace = server.configuration.namespace
      configuration.retries.limit = 0
      let client = call.environment.client(configuration)
      guard self.cluster(of: client) == cluster else { continue }
      call.warn("Connecting to the server through \(path)")
      return client
    }
    return nil
  }

  private static func cluster(of client: APIClient) -> String? {
    var request = APIRequest("GET", "sys/seal-status")
    request.isPreflight = true
    return (try? client.object(request))?["cluster_id"]?.stringValue
  }

  /// The paths of listening sockets with this name, from proc_net(5): `Num RefCount Protocol Flags Type St Inode Path`.
  package static func paths(_ table: String) -> [String] {
    let acceptsConnections = "00010000"
    return table.split(separator: "\n").compactMap { line in
      let fields = line.split(separator: " ", maxSplits: 7, omittingEmptySubsequences: true)
      guard fields.count == 8, fields[3] == acceptsConnections, fields[7].hasSuffix("/" + name) else { return nil }
      return String(fields[7])
    }
  }
}
