internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import KubernetesClient
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// The stored connection to the API server. Empty values mean those of the pod in which the server runs.
struct Configuration: Sendable {
  static let key = "config"
  /// For all requests of one operation together.
  private static let timeLimit = TimeSpan.seconds(60)

  var host = ""
  /// PEM.
  var authorities = ""
  var token: SecretBytes?
  /// Do not use the token and the authorities of the pod.
  var ignoresPod = false

  var responseFields: JSONObject {
    [
      "disable_local_ca_jwt": .bool(ignoresPod), "kubernetes_ca_cert": .string(authorities),
      "kubernetes_host": .string(host),
    ]
  }

  var details: JSONObject {
    var object = responseFields
    object["service_account_jwt_set"] = .bool(token != nil)
    return object
  }

  init() {}

  func client(
    pod: PodEnvironment, http: any HTTPClient
  ) throws(AccountError) -> APIServerClient {
    guard let server = host.isEmpty ? pod.server : host else {
      throw AccountError("kubernetes_host is not set, and the server does not run in a pod", isUnavailable: true)
    }
    var access = ClusterAccess(
      server: server, credential: StoredCredential(token: token ?? (ignoresPod ? nil : pod.folder.token())))
    access.tls.authorities = authorities.isEmpty && !ignoresPod ? pod.folder.authorities() : authorities
    let end = WallClock.monotonicNanoseconds() &+ UInt64(Self.timeLimit.nanoseconds)
    // A request for a token stores nothing in the cluster.
    let retrying = RetryingClient(http) { $0.method != "POST" || $0.url.hasSuffix("/token") }
    return APIServerClient(access, http: retrying, version: "kubernetes-secrets").limited {
      let now = WallClock.monotonicNanoseconds()
      return TimeSpan(nanoseconds: now < end ? Int64(clamping: end - now) : 0)
    }
  }

  // MARK: Storage

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = (try? JSONText(trusted: bytes).parsed())?.objectValue,
      let host = record["kubernetes_host"]?.stringValue
    else {
      throw StoreError.damaged("the connection to Kubernetes cannot be read: write it again or restore a snapshot")
    }
    self.host = host
    authorities = record["kubernetes_ca_cert"]?.stringValue ?? ""
    token = record["service_account_jwt"]?.stringValue.map { SecretBytes(copying: $0.utf8) }
    ignoresPod = record["disable_local_ca_jwt"]?.boolValue ?? false
  }

  var bytes: [UInt8] {
    var record = responseFields
    if let token { record["service_account_jwt"] = .string(token.withBytes { String(decoding: $0, as: UTF8.self) }) }
    return JSONText(record).bytes
  }
}
