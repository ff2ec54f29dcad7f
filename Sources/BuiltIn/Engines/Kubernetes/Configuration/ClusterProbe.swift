internal import EngineAPI
internal import JSONText
internal import KubernetesClient
internal import ManagedAccounts
internal import Primitives

extension KubernetesMount: ProbedEngine {
  /// Every account may create one, and the API server stores none.
  private static let review: ResourceType = ResourceType(
    group: "authorization.k8s.io", version: "v1", kind: "SelfSubjectAccessReview", plural: "selfsubjectaccessreviews",
    isNamespaced: false)

  /// Checks the way to the API server and the engine's login. The rights differ by role, so only requests show them.
  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    guard let configuration = try configuration.get() else { return .unused }
    var review = KubernetesObject(Self.review, ObjectName(namespace: "", name: ""))
    review["metadata"] = [:]
    review["spec"] = ["nonResourceAttributes": ["verb": "get", "path": "/version"]]
    do { _ = try configuration.client(pod: pod, http: context.http).create(Self.review, review) } catch let error
      as KubernetesError
    {
      return .fails(error.description)
    } catch let error as AccountError { return .fails(error.message) }
    return .works
  }

  func system(ofRole name: String) throws -> String? { try roles[name].exists() ? ProbeRequests.onlySystem : nil }

  func problems() throws -> [EngineProblem] {
    let end = try configuration.get()?.token.flatMap(AccountToken.expiry)
    return creations.problems + EngineProblem.expiring("service_account_jwt", at: end, now: context.clock.now())
  }
}
