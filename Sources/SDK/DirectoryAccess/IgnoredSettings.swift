internal import EngineAPI
internal import LDAPClient
internal import Primitives

extension LDAPConfiguration {
  /// Warnings about certificates for connections that have no TLS.
  package var ignoredTLSSettings: [String] {
    guard !usesStartTLS, !authorities.isEmpty || !clientCertificate.isEmpty,
      let settings = try? connectionSettings(), settings.servers.contains(where: { !$0.isSecure })
    else { return [] }
    return ["certificate and client_tls_cert have no effect for ldap:// without starttls=true: nothing is encrypted"]
  }
}
