internal import JSONText
internal import KubernetesClient
internal import Primitives

/// Whether an installed server uses TLS. The charts of Coffer and Vault name the first port of its pods after that.
enum ServerScheme: String {
  case http
  case https

  /// Nil if there is no server. Its pods can run without their StatefulSet, while that is replaced.
  static func installed(_ api: any KubernetesAPI, _ name: ObjectName) throws(KubernetesError) -> ServerScheme? {
    var containers = try api.get(.statefulSet, name)?.spec["template"]?["spec"]?["containers"]
    if containers == nil {
      containers = try api.get(.pod, ObjectName(namespace: name.namespace, name: name.name + "-0"))?.spec["containers"]
    }
    guard let server = containers?.arrayValue?.first else { return nil }
    return server["ports"]?.arrayValue?.first?["name"] == "https" ? .https : .http
  }

  /// What to tell somebody whose values would switch a server with this scheme to the other one.
  var advice: String {
    switch self {
    case .http:
      """
      The server runs without TLS, and these values would turn TLS on, which cuts off its clients and agents.
      To keep plain HTTP, set global.tlsDisable=true, or preset.tls=false with the preset.
      To turn TLS on, set global.tlsDisable=false, or preset.tls=true with the preset.
      """
    case .https:
      """
      The server runs with TLS, and these values would turn TLS off, which cuts off its clients and agents.
      To keep TLS, set global.tlsDisable=false. To turn TLS off, set global.tlsDisable=true.
      """
    }
  }
}
