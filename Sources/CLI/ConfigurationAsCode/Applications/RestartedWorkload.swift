internal import JSONText
internal import Primitives

/// An entry of `rolloutRestartTargets`.
package struct RestartedWorkload: Sendable, Equatable {
  /// The spellings of kubectl, in lower case.
  private static let kinds: StringMap<String> = [
    "deployment": "Deployment", "deploy": "Deployment", "statefulset": "StatefulSet", "sts": "StatefulSet",
    "daemonset": "DaemonSet", "ds": "DaemonSet", "argo.rollout": "argo.Rollout", "rollout": "argo.Rollout",
  ]

  private let kind: String
  private let name: String

  /// Reads `KIND/NAME`, or the name of a Deployment.
  package init?(_ text: String) {
    let (first, rest) = text.cut(at: "/")
    name = String(rest ?? first)
    guard let kind = rest == nil ? "Deployment" : Self.kinds[first.lowercased()], !name.isEmpty,
      name == ApplicationManifests.objectName(name)
    else { return nil }
    self.kind = kind
  }

  var reference: String { "\(kind)/\(name)" }
  var json: JSONValue { ["kind": .string(kind), "name": .string(name)] }
}
