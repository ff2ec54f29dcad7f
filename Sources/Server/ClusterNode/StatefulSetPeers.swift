package import Kernel
internal import Primitives

/// The other pods of a server's StatefulSet in Kubernetes. The host names of its pods differ in their last number, and
/// a headless Service makes them known, as in Vault's Helm chart. So the pods find each other without `retry_join`.
package struct StatefulSetPeers: Sendable {
  /// Clusters with more nodes need `retry_join`.
  private static let limit = 7

  private let name: Substring
  private let ordinal: Int
  private let service: Substring

  /// Nil if the addresses are not those of a StatefulSet's pod.
  /// - Parameters:
  ///   - hostname: for example `vault-1`.
  ///   - clusterAddress: for example `https://vault-1.vault-internal:8201`.
  package init?(hostname: String, clusterAddress: String) {
    guard let dash = hostname.lastIndex(of: "-"), let ordinal = Int(hostname[hostname.index(after: dash)...]),
      ordinal >= 0, let host = clusterAddress.split(separator: "/").dropFirst().first?.split(separator: ":").first,
      host.hasPrefix(hostname + ".")
    else { return nil }
    name = hostname[..<dash]
    self.ordinal = ordinal
    service = host.dropFirst(hostname.utf8.count)
  }

  package var firstPod: String { "\(name)-0" }

  /// Two pods must never begin two clusters. Empty for the first pod.
  package var initializationRefusal: String {
    ordinal == 0 ? "" : "initialize the pod \(firstPod) instead: this one joins its cluster"
  }

  /// - Parameter apiAddress: the own one. The others have the same scheme and port.
  package func targets(apiAddress: String) -> [JoinTarget] {
    let port = apiAddress.split(separator: ":").last.flatMap { Int($0) } ?? 8200
    let scheme = apiAddress.hasPrefix("https://") ? "https" : "http"
    return (0..<Self.limit).filter { $0 != ordinal }.map { number in
      var target = JoinTarget(address: "\(scheme)://\(name)-\(number)\(service):\(port)")
      target.isGuess = true
      return target
    }
  }
}
