package import EngineAPI
package import LDAPClient
internal import Primitives

extension LDAPConfiguration {
  /// - Parameter urls: other servers than the configured ones; empty for those.
  package func connectionSettings(urls: String = "") throws(EngineError) -> LDAPSettings {
    let standard = LDAPConfiguration()
    let list = [urls, url, standard.url].first { !$0.isEmpty } ?? ""
    var servers: [LDAPServer] = []
    for url in list.split(separator: ",") {
      guard let server = LDAPServer(url.trimmingWhitespace()) else {
        throw .invalid("invalid LDAP URL; it must be like ldaps://ldap.example.com:636")
      }
      servers.append(server)
    }
    var settings = LDAPSettings(servers: servers)
    settings.startsTLS = usesStartTLS
    settings.tls.authorities = authorities
    settings.tls.certificate = clientCertificate
    settings.tls.key = clientKey
    settings.tls.minVersion = LDAPTLS.Version(rawValue: minTLSVersion) ?? .tls12
    settings.tls.maxVersion = LDAPTLS.Version(rawValue: maxTLSVersion) ?? .tls12
    settings.tls.skipsVerification = skipsVerification
    // Zero means the default, because there is always a limit.
    settings.connectTimeout = connectTimeout > .zero ? connectTimeout : standard.connectTimeout
    settings.operationTimeout = requestTimeout > .zero ? requestTimeout : standard.requestTimeout
    settings.pageSize = Int32(clamping: pageSize)
    settings.dereferencing =
      switch dereferencing {
      case "finding": .finding
      case "searching": .searching
      case "always": .always
      default: .never
      }
    return settings
  }
}
