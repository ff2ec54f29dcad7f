package import HTTPClientAPI
internal import JSONText
package import Kernel
package import Primitives

/// Decides whether an empty node starts from a snapshot. All nodes of a cluster often have the same command, and each
/// one that restored would begin a cluster of its own.
package struct RestorePeers: Sendable {
  package enum Decision: Equatable {
    case restore
    /// The node joins the cluster of another one, for this reason.
    case join(String)
    /// These nodes may have data, and do not respond.
    case unknown([String])
  }

  /// The pod that restores, if it is another one.
  private var firstPod: String?
  /// Nodes that exist, so each of them must say that it is empty.
  private var required: [JoinTarget] = []
  /// Nodes that may not exist.
  private var possible: [JoinTarget]
  private var timeout = TimeSpan.zero

  /// - Parameters:
  ///   - configured: the nodes in `retry_join`.
  ///   - pods: the URLs of all pods of the StatefulSet in their order, if they are known.
  ///   - statefulSet: what the node's own name says about them otherwise.
  package init(
    configured: [JoinTarget], pods: [String], hostname: String, statefulSet: StatefulSetPeers?, apiAddress: String
  ) {
    possible = configured
    func name(_ url: String) -> String {
      let host = ClusterNode.peerAddress(url).utf8
      return String(decoding: host.prefix { $0 != UInt8(ascii: ".") && $0 != UInt8(ascii: ":") }, as: UTF8.self)
    }
    if let first = pods.first.map(name) {
      if first != hostname { firstPod = first }
      required = pods.dropFirst().map { url in
        var target = JoinTarget(address: url)
        target.isGuess = true
        target.certificate = configured.first?.certificate ?? ""
        target.key = configured.first?.key
        return target
      }
      timeout = required.isEmpty ? .zero : .seconds(60)
    } else if let statefulSet {
      if statefulSet.firstPod != hostname { firstPod = statefulSet.firstPod }
      possible += statefulSet.targets(apiAddress: apiAddress)
      // Pods that start at the same time need a moment until they have their names and listen.
      timeout = .seconds(10)
    }
  }

  /// - Parameter pause: waits for this time.
  package func decide(http: any HTTPClient, pause: (TimeSpan) -> Void) -> Decision {
    if let firstPod { return .join("only the pod \(firstPod) restores") }
    let step = TimeSpan.milliseconds(250)
    let end = Deadline(after: timeout)
    var rounds = timeout.nanoseconds / step.nanoseconds
    var silent = required
    var others = possible
    while true {
      for target in silent + others {
        guard let hasData = Self.hasData(target, http) else { continue }
        if hasData { return .join("\(target.address) has data") }
        silent.removeAll { $0 == target }
        others.removeAll { $0 == target }
      }
      if !required.isEmpty && silent.isEmpty { return .restore }
      guard rounds > 0, !end.hasPassed else {
        return silent.isEmpty ? .restore : .unknown(silent.map(\.address))
      }
      rounds -= 1
      pause(step)
    }
  }

  /// Nil if the node does not say it.
  package static func hasData(_ target: JoinTarget, _ http: any HTTPClient) -> Bool? {
    var request = ClusterNode.request("GET", target, "sys/seal-status")
    request.headers = [("X-Vault-Request", "true")]
    request.limits.connect = .seconds(2)
    request.limits.total = .seconds(4)
    return (try? JSONParser.parse(try http.send(request).body))?["initialized"]?.boolValue
  }
}
