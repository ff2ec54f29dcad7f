package import JSONText
package import Primitives

/// One `listener` stanza.
package struct ListenerConfiguration: Sendable, Equatable {
  package enum Address: Sendable, Equatable {
    /// An empty host means all interfaces. IPv6 hosts have no brackets. With port 0, the system chooses a port.
    case tcp(host: String, port: Int)
    /// `mode` is the file mode. User and group are names or IDs.
    case unix(path: String, mode: UInt32?, user: String?, group: String?)
  }

  package var address: Address
  /// `host:port` for other nodes; nil for Unix sockets.
  package var clusterAddress: String?
  /// Nil for plain HTTP.
  package var tls: TLSConfiguration?

  /// In bytes; nil for no limit.
  package var maxRequestSize: Int64? = 32 << 20
  package var maxRequestDuration: TimeSpan
  package var maxTokenHeaderSize: Int64 = 8192
  package var jsonLimits = JSONLimits.default
  package var readTimeout = TimeSpan.seconds(30)
  package var readHeaderTimeout = TimeSpan.seconds(10)
  /// Zero for the default of the HTTP server.
  package var writeTimeout = TimeSpan.zero
  package var idleTimeout = TimeSpan.minutes(5)

  package var forwardedFor = ForwardedForConfiguration()
  package var customResponseHeaders: [CustomResponseHeaders] = []
  package var requireRequestHeader = false
  package var unauthenticatedMetricsAccess = false
  package var metricsOnly = false
  package var publicPKIOnly = false
  package var disallowMetrics = false
  package var unauthenticatedInFlightRequestAccess = false
  package var unauthenticatedProfileAccess = false
  package var redactAddresses = false
  package var redactClusterName = false
  package var redactVersion = false
  package var disableReplicationStatusEndpoints = false
  /// Some stored data allows these requests without a token by default (`RootGenerationAccess`).
  package var disableUnauthenticatedRootGeneration = false

  /// Where to listen for other nodes.
  package var clusterEndpoint: (host: String, port: Int)? { clusterAddress.flatMap(Self.endpoint) }

  /// Splits `host:port`. The host loses its brackets.
  package static func endpoint(_ text: String) -> (host: String, port: Int)? {
    guard let colon = text.lastIndex(of: ":"), let port = Int(text[text.index(after: colon)...]) else { return nil }
    return (text[..<colon].filter { $0 != "[" && $0 != "]" }, port)
  }

  package init(address: Address, maxRequestDuration: TimeSpan = .seconds(90)) {
    self.address = address
    self.maxRequestDuration = maxRequestDuration
  }
}

package struct TLSConfiguration: Sendable, Equatable {
  package enum Version: Int, Sendable, Comparable {
    case tls10, tls11, tls12, tls13

    package static func < (a: Version, b: Version) -> Bool { a.rawValue < b.rawValue }
  }

  /// PEM, with the server's certificate first.
  package var certificateFile: String
  package var keyFile: String
  package var minVersion = Version.tls12
  package var maxVersion = Version.tls13
  /// Names from the IANA registry; empty for the defaults.
  package var cipherSuites: [String] = []
  package var clientCAFile: String?
  package var requireClientCertificate = false
  package var disableClientCertificates = false

  package init(certificateFile: String, keyFile: String) {
    self.certificateFile = certificateFile
    self.keyFile = keyFile
  }
}

/// The proxies whose `X-Forwarded-For` header is trusted.
package struct ForwardedForConfiguration: Sendable, Equatable {
  /// Addresses and CIDR blocks. If empty, the header is ignored.
  package var authorizedAddresses: [String] = []
  package var hopSkips: Int64 = 0
  package var rejectsNotPresent = true
  package var rejectsNotAuthorized = true
  /// The header with the client's certificate; nil if there is none.
  package var clientCertificateHeader: String?
  package var clientCertificateDecoders: [CertificateDecoder] = []

  /// The steps that decode the header's value. Raw values are the names in the configuration.
  package enum CertificateDecoder: String, Sendable {
    case url = "URL"
    case base64 = "BASE64"
    case der = "DER"
  }

  package init() {}
}

/// Headers for responses with certain statuses.
package struct CustomResponseHeaders: Sendable, Equatable {
  package enum Statuses: Sendable, Hashable {
    case all
    /// The first digit: 2 for `2xx`.
    case hundreds(Int)
    case one(Int)
  }
  package struct Header: Sendable, Equatable {
    package var name: String
    package var values: [String]
    package init(name: String, values: [String]) {
      self.name = name
      self.values = values
    }
  }

  package var statuses: Statuses
  package var headers: [Header]

  package init(statuses: Statuses, headers: [Header]) {
    self.statuses = statuses
    self.headers = headers
  }
}
