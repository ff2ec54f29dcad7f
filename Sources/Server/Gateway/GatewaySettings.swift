package import EngineAPI
import HTTPServer
package import JSONText
package import Primitives

/// Which proxies may name the client's address (`X-Forwarded-For`).
package struct ForwardingSettings: Sendable {
  /// Peers whose header is trusted. If it is empty, the header is ignored.
  package var authorised: [AddressBlock]
  /// The number of addresses to skip at the end of the header, one for each additional proxy.
  package var hopSkips: Int
  package var rejectsUnauthorised: Bool
  package var rejectsAbsent: Bool
  /// Nil if proxies do not pass on certificates.
  package var clientCertificateHeader: ClientCertificateHeader?

  package init(
    authorised: [AddressBlock] = [], hopSkips: Int = 0, rejectsUnauthorised: Bool = true, rejectsAbsent: Bool = true
  ) {
    self.authorised = authorised
    self.hopSkips = hopSkips
    self.rejectsUnauthorised = rejectsUnauthorised
    self.rejectsAbsent = rejectsAbsent
  }
}

/// Settings that can differ between listeners.
package struct ListenerBehaviour: Sendable {
  package var forwarding = ForwardingSettings()
  package var jsonLimits = JSONLimits.default
  /// The HTTP server and the storage enforce these two. The gateway only tells clients about them.
  package var maxRequestBytes: Int? = 32 << 20
  package var maxEntryBytes: Int?
  /// From the first byte of a request until its response is ready. Zero means no limit.
  package var maxRequestDuration = TimeSpan.seconds(90)
  /// In bytes.
  package var maxTokenBytes = 8192
  /// Headers of every response, by status (`200`), class (`4xx`) or `default`.
  package var responseHeaders: StringMap<[(name: String, value: String)]> = [:]
  /// Headers that name the node.
  package var nodeHeaders: [(name: String, value: String)] = []
  /// The listener has the pages below `/ui/`.
  package var servesWebInterface = true
  /// Its requests are the server's own checks. No configuration sets this.
  package var sendsProbes: Bool = false
  package var metricsWithoutToken = false
  /// The listener has no other path than `sys/metrics`.
  package var servesOnlyMetrics = false
  /// The listener has only the paths of PKI mounts that need no token.
  package var servesOnlyPublicPKI = false
  /// `sys/metrics` does not exist on this listener.
  package var hidesMetrics = false
  /// Routes with one of these traits need no token.
  package var unauthenticatedTraits: RouteTraits = []
  /// `sys/replication/status` and similar paths do not exist on this listener.
  package var hidesReplicationStatus = false
  /// Requests need the header `X-Vault-Request: true`. Pages of other origins cannot send it without a preflight.
  package var requiresRequestHeader = false
  /// Values that callers without a valid token do not see.
  package var redactsAddresses = false
  package var redactsClusterName = false
  package var redactsVersion = false
  package var checksPrintable = true

  package init() {}

  /// Adds the `responseHeaders` for a status, in place of those with the same names.
  func setResponseHeaders(for status: Int, in headers: inout [(name: String, value: String)]) {
    if responseHeaders.isEmpty { return }
    for key in ["default", "\(status / 100)xx", String(status)] {
      for header in responseHeaders[key] ?? [] {
        headers.removeAll { $0.name.lowercased() == header.name.lowercased() }
        headers.append(header)
      }
    }
  }
}
