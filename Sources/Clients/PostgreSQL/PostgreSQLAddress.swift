internal import CPostgreSQL
internal import Primitives
internal import SocketStream

/// An address at which libpq tries to connect.
struct PostgreSQLAddress: Equatable {
  /// As configured. A path for a Unix socket.
  var host: String
  /// Numeric. Empty for a Unix socket.
  var address: String
  var port: String

  private static let defaultPort = "5432"

  init(host: String, address: String, port: String) {
    self.host = host
    self.address = address
    self.port = port.isEmpty ? Self.defaultPort : port
  }

  /// The address that a connection uses.
  init(of handle: OpaquePointer) {
    func text(_ value: UnsafeMutablePointer<CChar>?) -> String { value.map { String(cString: $0) } ?? "" }
    self.init(host: text(PQhost(handle)), address: text(PQhostaddr(handle)), port: text(PQport(handle)))
  }

  /// All addresses in the settings. A host name with several addresses gives several elements.
  static func list(in settings: ConnectionSettings) -> [PostgreSQLAddress] {
    func items(_ keyword: String) -> [String] {
      (settings[keyword] ?? "").split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    }
    let hosts = items("host")
    let addresses = items("hostaddr")
    let ports = items("port")
    return (0..<max(hosts.count, addresses.count)).flatMap { index -> [PostgreSQLAddress] in
      let host = index < hosts.count ? hosts[index] : ""
      let address = index < addresses.count ? addresses[index] : ""
      // A single port applies to all hosts.
      let port = index < ports.count ? ports[index] : ports.count == 1 ? ports[0] : ""
      let isPath = host.hasPrefix("/") || host.hasPrefix("@")
      if isPath || !address.isEmpty {
        return [PostgreSQLAddress(host: host.isEmpty ? address : host, address: address, port: port)]
      }
      if host.isEmpty { return [] }
      return NameLookup.numericHosts(of: host).map { PostgreSQLAddress(host: host, address: $0, port: port) }
    }
  }
}

extension ConnectionSettings {
  /// Replaces all servers in the settings.
  mutating func setServers(_ servers: [PostgreSQLAddress]) {
    self["host"] = servers.map(\.host).joined(separator: ",")
    self["hostaddr"] = servers.map(\.address).joined(separator: ",")
    self["port"] = servers.map(\.port).joined(separator: ",")
  }
}
