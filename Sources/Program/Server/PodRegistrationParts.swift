internal import CommandFramework
internal import HTTPClientAPI
internal import Kernel
internal import KubernetesClient
internal import Primitives
internal import ServerConfiguration
internal import ServerLogging
internal import ServiceRegistration

/// Finds the server's own pod, which `service_registration "kubernetes"` labels.
struct PodRegistrationParts {
  private let access: ClusterAccess
  private let pod: ObjectName
  private let claims: [String]
  private let isCalledBao: Bool

  init(_ registration: PodRegistration, variables: StringMap<String>, isCalledBao: Bool) throws(CommandFailure) {
    guard let access = ClusterAccess.inCluster(variables: variables) else {
      throw .local("service_registration \"kubernetes\": this program does not run in a pod with a ServiceAccount")
    }
    // The host name of a pod is its name, unless the pod uses the network of its node.
    let name = registration.podName.isEmpty ? variables["HOSTNAME"] ?? "" : registration.podName
    guard !name.isEmpty else {
      throw .local("service_registration \"kubernetes\": set pod_name or VAULT_K8S_POD_NAME")
    }
    self.access = access
    self.isCalledBao = isCalledBao
    claims = (variables["COFFER_VOLUME_CLAIMS"] ?? "").split(separator: ",").map(String.init)
    pod = ObjectName(
      namespace: registration.namespace.isEmpty ? access.namespace : registration.namespace, name: name)
  }

  func labels(_ http: any HTTPClient, _ log: Logger, _ node: Node) -> PodLabels {
    let api = APIServerClient(access, http: http, version: Version.number)
    KeptClaims(api, claims: claims.map { ObjectName(namespace: pod.namespace, name: $0) }).start(log: log)
    return PodLabels(api, pod: pod, log: log) { [isCalledBao] in
      var labels = ServerLabels(version: Version.number)
      labels.replacesOpenBao = isCalledBao
      labels.isActive = node.state != nil
      labels.isSealed = node.isSealed
      labels.isInitialized = (try? node.isInitialized) ?? false
      labels.isRemoved = node.composition.cluster?.isRemoved ?? false
      return labels
    }
  }
}
