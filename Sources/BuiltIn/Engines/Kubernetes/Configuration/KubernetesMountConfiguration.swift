internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import KubernetesClient
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

/// The stored connection to the API server. Empty values mean those of the pod in which the server runs.
struct KubernetesMountConfiguration: Record {
  static let key = "config"
  /// For all requests of one operation together.
  private static let timeLimit = TimeSpan.seconds(60)

  var host = ""
  /// PEM.
  var authorities = ""
  var token: SecretBytes?
  /// Do not use the token and the authorities of the pod.
  var ignoresPod = false

  static let hostField: Field<String> = .string(
    "kubernetes_host", "The URL of the API server. Default: that of the cluster in which the server runs.")

  static let schema: RecordSchema<KubernetesMountConfiguration> = RecordSchema("the connection to Kubernetes") {
    config in
    config.field(\.host, hostField).freeText().essential().adjusted { $0.trimmingWhitespace() }
      .checked("kubernetes_host must be a URL such as https://10.0.0.1:6443") {
        $0.isEmpty || ClusterAccess.serverURL($0) != nil
      }
    config.field(
      \.authorities, "kubernetes_ca_cert",
      "The authority of the API server's certificate in PEM. Default: the pod's own ca.crt if the server runs in a "
        + "pod, otherwise the system's authorities."
    ).freeText()
    config.field(
      \.token, "service_account_jwt",
      "The ServiceAccount token with which the server logs in. Default: the pod's own, which Kubernetes renews."
    ).parsed(credential)
    config.field(
      \.ignoresPod, "disable_local_ca_jwt", "Do not use the token and ca.crt of the pod in which the server runs.")
  }

  static func credential(_ text: String) -> SecretBytes? {
    let token = text.trimmingWhitespace()
    return token.isEmpty ? nil : SecretBytes(copying: token.utf8)
  }

  var details: JSONObject {
    var object = responseFields
    object["service_account_jwt_set"] = .bool(token != nil)
    return object
  }

  func client(
    pod: PodEnvironment, http: any HTTPClient
  ) throws(AccountError) -> APIServerClient {
    if let refusal = pod.refusal, host.isEmpty || token == nil && !ignoresPod { throw AccountError(refusal) }
    guard let server = host.isEmpty ? pod.server : host else {
      throw AccountError("kubernetes_host is not set, and the server does not run in a pod", isUnavailable: true)
    }
    var access = ClusterAccess(
      server: server, credential: StoredCredential(token: token ?? (ignoresPod ? nil : pod.folder?.token())))
    access.tls.authorities = authorities.isEmpty && !ignoresPod ? pod.folder?.authorities() ?? "" : authorities
    let end = Deadline(after: Self.timeLimit)
    // A request for a token stores nothing in the cluster.
    let retrying = RetryingClient(http) { $0.method != "POST" || $0.url.hasSuffix("/token") }
    return APIServerClient(access, http: retrying, version: "kubernetes-secrets").limited { end.remaining }
  }
}
