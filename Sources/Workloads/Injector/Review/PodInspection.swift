package import JSONText
internal import Primitives

/// What a running pod shows about the webhook.
package enum PodInspection {
  /// Whether the pod asks for an agent and started without one.
  package static func lacksAgent(_ pod: JSONValue) -> Bool {
    guard let pod = try? Pod(pod) else { return false }
    let annotations = Annotations(pod.metadata)
    guard (try? annotations.requestsInjection()) == true, annotations[Annotations.status] != "injected" else {
      return false
    }
    // Another program may have added the agent.
    let names = (pod.containers + pod.initContainers).map { $0["name"]?.stringValue ?? "" }
    return !names.contains { $0.hasPrefix("vault-agent") }
  }
}
