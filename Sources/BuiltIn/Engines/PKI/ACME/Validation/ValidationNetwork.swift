internal import DNSClient
internal import Files
internal import Primitives
internal import SocketStream

/// What validations need to know about the machine. Tests pass their own.
struct ValidationNetwork: Sendable {
  /// The name servers if the settings name none.
  let nameServers: @Sendable () -> [SocketAddress]
  /// Addresses of this server and of the Kubernetes API server. No client may make the server connect to them.
  let ownAddresses: @Sendable () -> [String]

  static let system = ValidationNetwork(
    nameServers: { SystemNameServers.read(file("/etc/resolv.conf")) },
    ownAddresses: {
      // Kubernetes sets this variable in each container.
      LocalAddresses.all() + [ProcessEnvironment.variable("KUBERNETES_SERVICE_HOST") ?? ""]
    })

  /// Empty if the file cannot be read.
  private static func file(_ path: String) -> String { File.text(path, upTo: 16_384) ?? "" }
}
