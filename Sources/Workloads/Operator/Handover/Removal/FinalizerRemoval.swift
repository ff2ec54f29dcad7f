internal import ExternalSecrets
internal import JSONText
package import KubernetesClient
internal import Primitives

/// Lets resources be deleted after their operator is gone.
package struct FinalizerRemoval: Sendable {
  private static let attempts = 5

  private let api: any KubernetesAPI

  package init(_ api: any KubernetesAPI) { self.api = api }

  /// Removes the finalizers of Coffer and of the original operators. Those of other programs stay.
  /// - Parameter namespace: nil for the whole cluster.
  /// - Returns: a line for each resource that was changed.
  package func run(_ types: [ResourceType], namespace: String?) throws(KubernetesError) -> [String] {
    var lines: [String] = []
    for type in types {
      for object in try api.objects(type, namespace: namespace) {
        if try remove(from: object, type) { lines.append("Removed the finalizer of \(type.kind) \(object.name).") }
      }
    }
    return lines
  }

  private func remove(from listed: KubernetesObject, _ type: ResourceType) throws(KubernetesError) -> Bool {
    var current: KubernetesObject? = listed
    var conflicts = 0
    while let object = current {
      let others = object.finalizers.filter {
        (type.group.isEmpty || !$0.hasSuffix(".\(type.group)/finalizer")) && !Finalizers.contains($0)
      }
      if others.count == object.finalizers.count { break }
      let metadata: JSONObject = ["resourceVersion": .string(object.resourceVersion), "finalizers": .strings(others)]
      do throws(KubernetesError) {
        _ = try api.patch(type, object.name, .merge(["metadata": .object(metadata)]), subresource: "")
        return true
      } catch {
        if error.isMissingObject { break }
        // The operator still runs, and writes the status.
        conflicts += 1
        if !error.isConflict || conflicts == Self.attempts { throw error }
      }
      current = try api.get(type, object.name)
    }
    return false
  }
}
