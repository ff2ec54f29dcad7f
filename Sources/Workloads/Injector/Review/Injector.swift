internal import JSONText
internal import KubernetesClient
internal import Primitives

/// Decides about pods and workloads. The same review always gets the same response.
package struct Injector: Sendable {
  /// Nobody can start pods in these namespaces if the webhook has a fault.
  private static let systemNamespaces = ["kube-system", "kube-public"]

  package let settings: InjectorSettings

  package init(_ settings: InjectorSettings) { self.settings = settings }

  /// Adds the agent to a new pod that asks for it.
  /// - Parameter supportsNativeSidecars: whether all parts of the cluster know `restartPolicy` of init containers.
  package func reviewPod(_ review: AdmissionReview, supportsNativeSidecars: Bool) -> ReviewResult {
    do throws(InjectionError) {
      guard let (pod, type) = try inject(review, supportsNativeSidecars: supportsNativeSidecars) else {
        return result(review, .unchanged, ["allowed": true])
      }
      let patch = JSONText(.array(JSONDifference(from: review.object, to: .object(pod.json)).operations))
      return result(
        review, .injected(type: type),
        ["allowed": true, "patchType": "JSONPatch", "patch": .string(Base64.encode(patch.bytes))])
    } catch {
      let message = "the agent cannot be injected: \(error)"
      return result(
        review, .refused(message), ["allowed": false, "status": ["message": .string(message)]])
    }
  }

  /// Warns about problems in workloads, because only a controller sees the warnings and errors for their pods. The
  /// workload is always allowed.
  package func reviewWorkload(_ review: AdmissionReview) -> ReviewResult {
    let warnings = WorkloadWarnings(settings).warnings(for: review.object)
    return result(
      review, .unchanged, warnings.isEmpty ? ["allowed": true] : ["allowed": true, "warnings": .strings(warnings)])
  }

  /// Nil if the pod stays as it is.
  private func inject(
    _ review: AdmissionReview, supportsNativeSidecars: Bool
  ) throws(InjectionError) -> (pod: Pod, type: String)? {
    if review.object.isNull { return nil }
    var pod = try Pod(review.object)
    let annotations = Annotations(pod.metadata)
    guard try annotations.requestsInjection(), annotations[Annotations.status] != "injected", pod.isNew else {
      return nil
    }
    if review.namespace.isEmpty { throw InjectionError("namespace missing from request") }
    if Self.systemNamespaces.contains(review.namespace) {
      throw InjectionError("cannot inject into system namespaces: \(review.namespace)")
    }
    let request = try AgentRequest(pod, annotations, settings, supportsNativeSidecars: supportsNativeSidecars)
    try request.checkToken()
    try request.checkSettings()
    try pod.add(request)
    let audiences = MountedAccountToken.audiences(in: pod)
    if let refusal = AdministratorAccount.refusal(namespace: review.namespace, audiences: audiences) {
      throw InjectionError(refusal)
    }
    return (pod, request.placement.name)
  }

  private func result(
    _ review: AdmissionReview, _ outcome: ReviewResult.Outcome, _ response: JSONObject
  ) -> ReviewResult {
    ReviewResult(response: review.response(response), outcome: outcome, namespace: review.namespace)
  }
}
