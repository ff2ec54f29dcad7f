package import KubernetesClient
internal import Primitives

extension ResourceType {
  package static let node = ResourceType(group: "", version: "v1", kind: "Node", plural: "nodes", isNamespaced: false)
}

/// Whether the cluster knows native sidecars: `restartPolicy: Always` of init containers, since Kubernetes 1.29.
///
/// Older API servers drop the field, and the pod would wait forever for an init container that never ends. During an
/// upgrade, some nodes are older than others.
package enum NativeSidecarSupport {
  package static func isSupported(apiServer: String, nodes: [KubernetesObject]) -> Bool {
    !nodes.isEmpty && isRecent(apiServer)
      && nodes.allSatisfy { isRecent($0.status["nodeInfo"]?["kubeletVersion"]?.stringValue ?? "") }
  }

  /// - Parameter version: such as `v1.34.1` or `v1.29.3-gke.1282000`.
  static func isRecent(_ version: String) -> Bool {
    let parts = version.drop { $0 == "v" }.split(separator: ".")
    guard parts.count >= 2, let major = Int(parts[0]) else { return false }
    let digits = parts[1].utf8.prefix { $0.isASCIIDigit }
    guard let minor = Int(String(decoding: digits, as: UTF8.self)) else { return false }
    return major > 1 || (major == 1 && minor >= 29)
  }
}
