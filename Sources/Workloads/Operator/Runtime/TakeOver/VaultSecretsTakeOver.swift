internal import JSONText
package import KubernetesClient
internal import Primitives

/// Moves the resources of the Vault Secrets Operator to Coffer, by stopping that operator. Secrets stay as they are.
package struct VaultSecretsTakeOver: Sendable {
  private static let selector = "app.kubernetes.io/name=vault-secrets-operator"
  /// The number of replicas before.
  private static let annotation = "coffer.dev/replicas"

  private let api: any KubernetesAPI

  package init(_ api: any KubernetesAPI) { self.api = api }

  /// - Returns: what was done, a line for each change.
  package func run(isUndone: Bool) throws(TakeOverError) -> [String] {
    do throws(KubernetesError) {
      let deployments = try api.list(.deployment, namespace: nil, selector: Self.selector).objects
      if deployments.isEmpty { return ["The Vault Secrets Operator is not installed, so Coffer serves its resources."] }
      if let problem = deployments.lazy.compactMap({ Self.problem($0, isUndone: isUndone) }).first {
        throw KubernetesError(status: 0, problem)
      }
      var lines: [String] = []
      for deployment in deployments {
        if let line = try isUndone ? start(deployment) : stop(deployment) { lines.append(line) }
      }
      return lines.isEmpty ? ["Nothing to do."] : lines
    } catch { throw TakeOverError(error) }
  }

  private static func problem(_ deployment: KubernetesObject, isUndone: Bool) -> String? {
    guard let tool = Management.tool(deployment) else { return nil }
    return """
      \(tool) manages the Deployment \(deployment.name) and would change it back. Set the chart's value \
      controller.replicas to \(isUndone ? "1" : "0") in Git instead. Coffer \
      \(isUndone ? "stops as soon as the operator runs" : "begins as soon as the operator is gone").
      """
  }

  private func stop(_ deployment: KubernetesObject) throws(KubernetesError) -> String? {
    let replicas = deployment.spec["replicas"]?.int64Value ?? 1
    if replicas == 0 { return nil }
    try scale(deployment, to: 0, remembered: .string(String(replicas)))
    return "Scaled \(deployment.name) to 0. Coffer serves its resources when the last pod is gone."
  }

  private func start(_ deployment: KubernetesObject) throws(KubernetesError) -> String? {
    guard let text = deployment.annotations[Self.annotation], let replicas = Int64(text) else { return nil }
    try scale(deployment, to: replicas, remembered: .null)
    return "Scaled \(deployment.name) to \(replicas). Coffer leaves its resources alone as soon as a pod runs."
  }

  private func scale(
    _ deployment: KubernetesObject, to replicas: Int64, remembered: JSONValue
  ) throws(KubernetesError) {
    let patch: JSONObject = [
      "metadata": [
        "uid": .string(deployment.uid), "resourceVersion": .string(deployment.resourceVersion),
        "annotations": [Self.annotation: remembered],
      ], "spec": ["replicas": .int(replicas)],
    ]
    _ = try api.patch(.deployment, deployment.name, .merge(patch), subresource: "")
  }
}
