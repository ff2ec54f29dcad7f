internal import KubernetesClient
internal import Primitives
internal import SecretMemory

/// What Kubernetes tells a pod about its cluster. Empty if the server does not run in a pod.
struct PodEnvironment: Sendable {
  static let hostVariable = "KUBERNETES_SERVICE_HOST"
  static let portVariable = "KUBERNETES_SERVICE_PORT_HTTPS"

  var host = ""
  var port = ""
  var folder = PodFolder.standard

  static var current: PodEnvironment {
    func variable(_ name: String) -> String { ProcessEnvironment.variable(name) ?? "" }
    return PodEnvironment(host: variable(hostVariable), port: variable(portVariable))
  }

  var missingVariables: [String] {
    (host.isEmpty ? [Self.hostVariable] : []) + (port.isEmpty ? [Self.portVariable] : [])
  }

  /// The URL of the API server. Nil outside of pods.
  var server: String? {
    missingVariables.isEmpty ? "https://\(host.contains(":") ? "[\(host)]" : host):\(port)" : nil
  }
}
