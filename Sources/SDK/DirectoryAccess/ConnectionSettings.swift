package import EngineAPI
package import LDAPClient
internal import Primitives

extension LDAPConfiguration {
  /// - Parameter urls: other servers than the configured ones; empty for those.
  /// - Parameter isBackground: shortens the time limits, because one thread does that work for all mounts.
  package func connectionSettings(urls: String = "", isBackground: Bool = false) throws(EngineError) -> LDAPSettings {
    let defaults = LDAPConfiguration()
    let list = [urls, url, defaults.url].first { !$0.isEmpty } ?? ""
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
    settings.connectTimeout = connectTimeout > .zero ? connectTimeout : defaults.connectTimeout
    settings.operationTimeout = requestTimeout > .zero ? requestTimeout : defaults.requestTimeout
    if isBackground {
      settings.connectTimeout = min(settings.connectTimeout, .seconds(5))
      settings.operationTimeout = min(settings.operationTimeout, .seconds(5))
    }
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
