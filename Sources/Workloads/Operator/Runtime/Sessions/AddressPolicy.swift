internal import Primitives
internal import Reconciliation

/// Where tokens of ServiceAccounts may go.
///
/// Whoever may write a VaultConnection or SecretStore chooses its address, and much of the rest of the login request.
/// A token that the API server accepts would let whoever receives it act as the account. So the policy covers all that
/// decides who receives the request, or whether the server stores it.
package struct AddressPolicy: Sendable {
  /// They choose another receiver or path, or give the request the rights of a token.
  private static let routingHeaders = [
    "host", "authorization", "proxy-", "cookie", "forwarded", "destination", "upgrade", "content-", "x-vault-",
    "x-forwarded-", "x-original-", "x-rewrite-", "x-envoy-", "x-http-", "x-method-", "x-host", "l5d-",
  ]
  private static let harmlessHeaders = ["x-vault-request", "x-vault-inconsistent", "x-vault-index", "x-vault-forward"]

  private let addresses: [String]
  private let allowed: [String]
  private let mounts: [String]
  private let isStrict: Bool

  /// - Parameters:
  ///   - addresses: `*` admits all.
  ///   - allowed: `skipTLSVerify`, `tlsServerName`, `ca` and names of headers that resources may set nevertheless.
  ///   - mounts: of auth methods, as `MOUNT` or `NAMESPACE/auth/MOUNT`. Empty for all.
  ///   - isStrict: resources may set no CA and no header that `allowed` lacks.
  package init(_ addresses: [String], allowed: [String] = [], mounts: [String] = [], isStrict: Bool = false) {
    self.addresses = addresses.map(Self.normalized)
    self.allowed = allowed.map(Self.headerName)
    self.mounts = mounts.map { ($0.contains("/auth/") ? $0.split(separator: "/").map(String.init) : Self.path($0)) }
      .map { $0.joined(separator: "/") }
    self.isStrict = isStrict
  }

  /// Throws unless this login may carry the token of a ServiceAccount.
  func check(_ login: LoginSettings) throws(ServerError) {
    let address = login.connection.address
    let admitsAll = addresses.contains("*")
    guard admitsAll || addresses.contains(Self.normalized(address)) else {
      throw .configuration(
        "\(address) gets no tokens of ServiceAccounts: add it to the operator's flag -address, if you trust this server"
      )
    }
    // Servers put the namespace in front of the path.
    let mount = (login.namespace.split(separator: "/").map(String.init) + Self.path(login.mount)).joined(separator: "/")
    guard SessionPath.isPlain(mount), !mount.containsByte(where: { $0 < 0x20 || "?#%;\\".utf8.contains($0) }) else {
      throw .configuration("\"\(mount.prefix(200))\" is not the path of an auth method")
    }
    guard mounts.isEmpty || mounts.contains(mount) else {
      throw .configuration("\(mount) gets no tokens of ServiceAccounts: see the operator's flag -auth-mounts")
    }
    // Where any address gets the token, nothing else can do more harm.
    if admitsAll { return }
    for setting in limitedSettings(login) where !allowed.contains(Self.headerName(setting)) {
      throw .configuration(
        "a login with the token of a ServiceAccount must not set \(setting): see the operator's flag -allow-in-logins")
    }
  }

  private func limitedSettings(_ login: LoginSettings) -> [String] {
    let connection = login.connection
    var headers = Array(login.headers.keys)
    var settings: [String] = []
    if !connection.isOfInstallation {
      headers += connection.headers.keys
      let address = Self.normalized(connection.address)
      if !address.hasPrefix("http://") {
        let host = "https://" + connection.serverName.lowercased()
        let namesHost = address == host || address.hasPrefix(host + ":") || address.hasPrefix(host + "/")
        if !connection.serverName.isEmpty && !namesHost { settings.append("tlsServerName") }
        if connection.skipsVerification { settings.append("skipTLSVerify") }
        let hasAuthority = !(connection.authorities.isEmpty && connection.authorityFile.isEmpty)
        if isStrict && hasAuthority && !connection.hasOwnServersAuthority { settings.append("ca") }
      }
    }
    return settings
      + headers.filter { header in
        let name = Self.headerName(header)
        return !Self.harmlessHeaders.contains(name) && (isStrict || Self.routingHeaders.contains { name.hasPrefix($0) })
      }
  }

  /// Some proxies take an underscore for a dash.
  private static func headerName(_ name: String) -> String {
    name.trimmingWhitespace().lowercased().replacing("_", with: "-")
  }

  private static func path(_ mount: String) -> [String] { ["auth"] + LoginSettings.segments(ofMount: mount) }

  private static func normalized(_ address: String) -> String {
    var text = address.lowercased()
    while text.hasSuffix("/") { text.removeLast() }
    return text
  }
}
