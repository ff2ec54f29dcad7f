internal import JSONText
internal import KubernetesClient
internal import Primitives

/// Finds Services of Kubernetes that make a listener without TLS reachable from outside of the cluster.
struct ExposedListeners {
  /// The label that the charts of Coffer and Vault give the server's pods.
  fileprivate static let serverLabel = (name: "component", value: "server")

  /// A port on which pods of the server listen without TLS.
  struct PlainPort {
    let namespace: String
    /// Nil if the pod's labels are unknown.
    var labels: StringMap<String>?
    let number: Int64
    var name = "http"

    /// From inside of the pod. Its ServiceAccount may not read pods, but the charts set the address for commands.
    static func ofThisPod(address: String, namespace: String) -> PlainPort? {
      port(address).map { PlainPort(namespace: namespace, number: $0) }
    }

    static func of(_ pod: KubernetesObject) -> [PlainPort] {
      (pod.spec["containers"]?.arrayValue ?? []).compactMap { container in
        let address = container["env"]?.arrayValue?.last { $0["name"]?.stringValue == "VAULT_ADDR" }
        guard let number = port(address?["value"]?.stringValue ?? "") else { return nil }
        let declared = container["ports"]?.arrayValue?.first { $0["containerPort"]?.int64Value == number }
        return PlainPort(
          namespace: pod.name.namespace, labels: pod.labels, number: number, name: declared?["name"]?.stringValue ?? "")
      }
    }

    /// The port of an address without TLS.
    private static func port(_ address: String) -> Int64? {
      guard address.hasPrefix("http://") else { return nil }
      let authority = address.dropFirst(7).split(separator: "/", maxSplits: 1).first ?? ""
      return authority.split(separator: ":").last.flatMap { Int64($0) } ?? 80
    }

    /// The ports of the Service that lead here.
    func exposed(by service: KubernetesObject) -> [JSONValue] {
      let selector = service.spec["selector"]?.objectValue?.members ?? []
      let isSelected =
        if let labels {
          !selector.isEmpty && selector.allSatisfy { labels[$0.name] == $0.value.stringValue }
        } else {
          selector.contains {
            $0.name == ExposedListeners.serverLabel.name && $0.value.stringValue == ExposedListeners.serverLabel.value
          }
        }
      guard isSelected, service.name.namespace == namespace else { return [] }
      return (service.spec["ports"]?.arrayValue ?? []).filter { port in
        let target = port["targetPort"] ?? port["port"]
        return target?.int64Value == number || !name.isEmpty && target?.stringValue == name
      }
    }
  }

  let cluster: any KubernetesAPI
  /// The pod's namespace, or the one of the kubeconfig.
  let namespace: String

  /// For a command in the server's pod, whose ServiceAccount may only list Services.
  /// - Parameter address: of the server, as `VAULT_ADDR` has it.
  func inPod(address: String) -> [DoctorFinding] {
    guard let port = PlainPort.ofThisPod(address: address, namespace: namespace) else { return [] }
    return check { () throws(KubernetesError) in
      findings([port], try cluster.list(.service, namespace: namespace, selector: "").objects)
    }
  }

  func inCluster() -> [DoctorFinding] {
    check { () throws(KubernetesError) in
      let ports = try list(.pod, selector: "\(Self.serverLabel.name)=\(Self.serverLabel.value)").flatMap(PlainPort.of)
      return ports.isEmpty ? [] : findings(ports, try list(.service))
    }
  }

  private func check(_ body: () throws(KubernetesError) -> [DoctorFinding]) -> [DoctorFinding] {
    do throws(KubernetesError) { return try body() } catch {
      return [DoctorFinding(.skipped, "services", "cannot check whether one exposes a listener without TLS: \(error)")]
    }
  }

  private func findings(_ listeners: [PlainPort], _ services: [KubernetesObject]) -> [DoctorFinding] {
    let findings = services.compactMap { warning($0, listeners) }
    return findings.isEmpty ? [DoctorFinding(.ok, "services", "none exposes a listener without TLS")] : findings
  }

  private func warning(_ service: KubernetesObject, _ listeners: [PlainPort]) -> DoctorFinding? {
    let type = service.spec["type"]?.stringValue ?? ""
    guard type == "NodePort" || type == "LoadBalancer",
      let port = listeners.lazy.flatMap({ $0.exposed(by: service) }).first
    else { return nil }
    let number = (type == "NodePort" ? port["nodePort"] : port["port"])?.int64Value.map { " at port \($0)" } ?? ""
    return DoctorFinding(
      .warning, "service \(service.name)",
      "this \(type) exposes a listener without TLS\(number), so others can read tokens and secrets on their way",
      advice:
        "give the listener a certificate (the chart's values below server.tls), or set the Service's type to ClusterIP")
  }

  /// Reads the whole cluster if the credential may, and otherwise one namespace.
  private func list(_ type: ResourceType, selector: String = "") throws(KubernetesError) -> [KubernetesObject] {
    do throws(KubernetesError) { return try cluster.list(type, namespace: nil, selector: selector).objects } catch {
      guard error.status == 403 else { throw error }
    }
    return try cluster.list(type, namespace: namespace, selector: selector).objects
  }
}
