internal import KubernetesClient
internal import Primitives

/// Decides whether a mount may use the token and the authority of the pod in which the server runs.
struct OwnPod: Sendable {
  /// The URLs of the pod's API server.
  private static let clusterURLs: [String] = {
    guard let host = ProcessEnvironment.variable("KUBERNETES_SERVICE_HOST"), !host.isEmpty else { return [] }
    let port = ProcessEnvironment.variable("KUBERNETES_SERVICE_PORT") ?? "443"
    let names: [String] = ["", ".default", ".default.svc", ".default.svc.cluster.local"].map { "kubernetes" + $0 }
    let origins = (names + [host.contains(":") ? "[\(host)]" : host]).map { "https://" + $0 }
    return origins.map { "\($0):\(port)" } + (port == "443" ? origins : [])
  }()

  private let folder: PodFolder
  private let access: OutboundAccess

  init(_ folder: PodFolder, access: OutboundAccess) {
    self.folder = folder
    self.access = access
  }

  /// A tenant chooses the host, so it gets the folder only for the pod's own cluster.
  func folder(for configuration: KubernetesLoginConfiguration) -> PodFolder? {
    if configuration.ignoresPod { return nil }
    guard access.isTenant else { return folder }
    let isOwnCluster = Self.clusterURLs.contains(ClusterAccess.serverURL(configuration.host) ?? "")
    return isOwnCluster && !folder.authorities().isEmpty ? folder : nil
  }
}
