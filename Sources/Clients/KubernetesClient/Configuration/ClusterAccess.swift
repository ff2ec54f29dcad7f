package import HTTPClientAPI
package import Primitives

/// Where a cluster's API server is, whom to trust there, and how to log in.
package struct ClusterAccess: Sendable {
  /// The URL, without a slash at its end.
  package let server: String
  package var tls = OutboundTLS()
  package var proxy = OutboundProxy.environment
  /// For objects that name no namespace.
  package var namespace = "default"
  package var credential: any ClusterCredential
  /// Fields for each request, such as those of impersonation.
  package var headers: [(name: String, value: String)] = []

  package init(server: String, credential: any ClusterCredential) {
    var server = server
    while server.utf8.last == UInt8(ascii: "/") { server.removeLast() }
    self.server = server
    self.credential = credential
  }

  /// The URL of an API server without a slash at its end. Nil if the text is not one.
  package static func serverURL(_ text: String) -> String? {
    var url = text.trimmingWhitespace()
    while url.hasSuffix("/") { url.removeLast() }
    let name = url.hasPrefix("https://") ? url.dropFirst(8) : url.hasPrefix("http://") ? url.dropFirst(7) : ""
    let isValid = !name.isEmpty && name.utf8.allSatisfy { $0.isASCIIGraphic && !"?#@\\".utf8.contains($0) }
    return isValid ? url : nil
  }

  /// Finds the cluster as `kubectl` does: by the given file, else the files in `KUBECONFIG`, else `~/.kube/config`,
  /// else by what Kubernetes gives each pod.
  ///
  /// - Parameters:
  ///   - context: empty for the current context.
  ///   - variables: the process's.
  package static func find(
    kubeconfig: String = "", context: String = "", variables: StringMap<String>, pod: PodFolder = .default
  ) throws(KubernetesError) -> ClusterAccess {
    var files = kubeconfig.isEmpty ? [] : [kubeconfig]
    if files.isEmpty { files = (variables["KUBECONFIG"] ?? "").split(separator: ":").map { String($0) } }
    let isNamed = !files.isEmpty
    if !isNamed, let home = variables["HOME"], !home.isEmpty { files = [home + "/.kube/config"] }
    if let configuration = try Kubeconfig(files: files) {
      return try configuration.access(context: context, variables: variables)
    }
    if isNamed {
      throw KubernetesError(status: 0, "cannot read the kubeconfig file \(files.joined(separator: ", "))")
    }
    if let access = inCluster(variables: variables, pod: pod) { return access }
    throw KubernetesError(
      status: 0,
      "no Kubernetes cluster is configured: set KUBECONFIG, or run the program in a pod with a ServiceAccount")
  }

  /// Nil outside of pods, and in pods without a token.
  package static func inCluster(variables: StringMap<String>, pod: PodFolder = .default) -> ClusterAccess? {
    guard let host = variables["KUBERNETES_SERVICE_HOST"], !host.isEmpty, pod.token() != nil else { return nil }
    let port = variables["KUBERNETES_SERVICE_PORT"] ?? "443"
    var access = ClusterAccess(
      server: "https://\(host.contains(":") ? "[\(host)]" : host):\(port)",
      credential: StoredCredential(tokenFile: pod.tokenFile))
    // The HTTP client reads this file for each request.
    access.tls.authorityFile = pod.authorityFile
    access.namespace = pod.namespace() ?? "default"
    return access
  }
}
