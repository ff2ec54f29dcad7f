internal import KubernetesClient
internal import Primitives
internal import SecretMemory

/// What Kubernetes tells a pod about its cluster. Empty if the server does not run in a pod.
struct PodEnvironment: Sendable {
  static let hostVariable = "KUBERNETES_SERVICE_HOST"
  static let portVariable = "KUBERNETES_SERVICE_PORT_HTTPS"

  var host = ""
  var port = ""
  var folder: PodFolder? = .default
  /// Why the mount gets nothing although the server runs in a pod.
  var refusal: String?

  static var current: PodEnvironment {
    func variable(_ name: String) -> String { ProcessEnvironment.variable(name) ?? "" }
    return PodEnvironment(host: variable(hostVariable), port: variable(portVariable))
  }

  /// Empty for a tenant, who could otherwise create accounts with the server's rights.
  func limited(to access: OutboundAccess) -> PodEnvironment {
    guard access.isTenant else { return self }
    let subject = "the server's pod: set kubernetes_host, kubernetes_ca_cert and service_account_jwt"
    return PodEnvironment(folder: nil, refusal: server == nil ? nil : OutboundAccess.refusal(of: subject))
  }

  var missingVariables: [String] {
    (host.isEmpty ? [Self.hostVariable] : []) + (port.isEmpty ? [Self.portVariable] : [])
  }

  /// The URL of the API server. Nil outside of pods.
  var server: String? {
    missingVariables.isEmpty ? "https://\(host.contains(":") ? "[\(host)]" : host):\(port)" : nil
  }
}
