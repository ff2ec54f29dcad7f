internal import DNSClient
internal import Glibc
internal import Primitives
internal import SocketStream

/// What validations need to know about the machine. Tests pass their own.
struct ValidationNetwork: Sendable {
  let dns: any DNSTransport
  /// The name servers if the settings name none.
  let nameServers: @Sendable () -> [SocketAddress]
  /// Addresses of this server and of the Kubernetes API server. No client may make the server connect to them.
  let ownAddresses: @Sendable () -> [String]

  static let system = ValidationNetwork(
    dns: NetworkDNSTransport(), nameServers: { SystemNameServers.read(file("/etc/resolv.conf")) },
    ownAddresses: {
      // Kubernetes sets this variable in each container.
      LocalAddresses.all() + [getenv("KUBERNETES_SERVICE_HOST").map { String(cString: $0) } ?? ""]
    })

  /// Empty if the file cannot be read.
  private static func file(_ path: String) -> String {
    guard let file = fopen(path, "r") else { return "" }
    defer { fclose(file) }
    let bytes = [UInt8](unsafeUninitializedCapacity: 16_384) { space, filled in
      filled = fread(space.baseAddress, 1, 16_384, file)
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}
