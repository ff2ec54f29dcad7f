internal import EngineAPI
internal import Kernel
internal import Primitives

extension VaultMount {
  /// The types that call other systems, with what they could use of the server's.
  private static let serverResources: StringMap<String> = [
    "aws": "cloud identity", "azure": "cloud identity", "gcp": "cloud identity",
    "database": "files, Unix sockets and environment", "kubernetes": "ServiceAccount token, except in its own cluster",
    "cert": "", "github": "", "jwt": "", "ldap": "", "oidc": "", "pki": "", "rabbitmq": "",
  ]

  /// What the mount could do on the old server, and cannot do here because it is a tenant's. Nil if nothing.
  var outboundNote: String? {
    guard !namespace.isRoot, let resources = Self.serverResources[entry.type] else { return nil }
    return "\(entry.requestPath) can call only addresses in namespace_allowed_networks, by default no loopback or "
      + "link-local ones" + (resources.isEmpty ? "" : ". It cannot use the server's \(resources)")
  }
}
