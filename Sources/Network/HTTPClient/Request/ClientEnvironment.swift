internal import HTTPClientAPI
internal import Primitives

/// What the process's environment says about outbound requests.
struct ClientEnvironment: Sendable {
  let proxies: ProxyRules
  /// Replace the system's certificate store, as they do for OpenSSL.
  let certificateFile: String?
  let certificateFolder: String?

  init(_ variables: StringMap<String>) {
    proxies = ProxyRules(variables: variables)
    certificateFile = variables["SSL_CERT_FILE"].flatMap { $0.isEmpty ? nil : $0 }
    certificateFolder = variables["SSL_CERT_DIR"].flatMap { $0.isEmpty ? nil : $0 }
  }

  /// The proxy for a request; nil to connect to its host.
  func proxy(for request: OutboundRequest, url: TargetURL) -> String? {
    if request.unixSocket != nil { return nil }
    return switch request.proxy {
    case .none: nil
    case .url(let proxy): proxy.isEmpty ? nil : proxy
    case .environment: proxies.proxy(isSecure: url.isSecure, host: url.host, port: url.port)
    }
  }
}
