internal import Primitives

/// What the installation sets for all pods. Most annotations override one of these settings.
package struct InjectorSettings: Sendable, Equatable {
  package var address = ""
  /// The image with the agent.
  package var image: String
  /// PEM. Empty for the authorities of the agent's image.
  package var authorityCertificate = ""
  package var authType = "kubernetes"
  package var authPath = "auth/kubernetes"
  package var namespace = ""
  package var proxyAddress = ""
  package var minBackoff = ""
  package var maxBackoff = ""
  package var revokesOnShutdown = false
  package var runAsUser: Int64 = 100
  package var runAsGroup: Int64 = 1000
  package var runsAsSameUser = false
  package var setsSecurityContext = true
  package var defaultTemplate = DefaultTemplate.map
  package var cpu = ResourceSetting(request: "250m", limit: "500m")
  package var memory = ResourceSetting(request: "64Mi", limit: "128Mi")
  package var ephemeralStorage = ResourceSetting(request: "", limit: "")
  package var exitsOnRetryFailure = true
  package var renderInterval = ""
  package var maxConnectionsPerHost: Int64 = 0
  package var leaseRenewalThreshold = ""
  package var disabledIdleConnections = ""
  package var disabledKeepAlives = ""
  /// Whether one native sidecar replaces the init container and the sidecar, where the cluster supports it.
  package var usesNativeSidecars = false

  package init(image: String) { self.image = image }
}

/// An amount as Kubernetes writes it, such as `250m`. Empty for none.
package struct ResourceSetting: Sendable, Equatable {
  package var request: String
  package var limit: String

  package init(request: String, limit: String) {
    self.request = request
    self.limit = limit
  }
}
