internal import JSONText
package import KubernetesClient
internal import Primitives
internal import ResourceDefinitions
internal import WorkloadAccess

/// Says at a resource that its secrets are polled because their watch is down: once in an Event, and in an annotation
/// for as long as that lasts. The schemas of the status belong to the original operators.
package struct PollingReporter: Reconciler {
  /// Has the time since which the watch is down.
  package static let annotation: String = "coffer.dev/watch-down-since"
  package static let message: String = WatchFallback.warning

  private let reconciler: any Reconciler
  package var type: ResourceType { reconciler.type }

  package init(_ reconciler: any Reconciler) { self.reconciler = reconciler }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    let outcome = try reconciler.reconcile(object, attempt)
    // An annotation would change the generation of a Deployment.
    guard type.group != ResourceType.deployment.group, !object.isBeingDeleted,
      attempt.isWatchDown != (object.annotations[Self.annotation] != nil)
    else { return outcome }
    let since: JSONValue = attempt.isWatchDown ? .string(Timestamp(seconds: attempt.now.seconds).rfc3339) : .null
    do throws(Interruption) {
      try attempt.patch(type, object.name, .merge(["metadata": ["annotations": [Self.annotation: since]]]))
    } catch {
      guard case .kubernetes = error else { throw error }
      attempt.lookAgain(after: Attempt.defaultInterval)
      return outcome
    }
    if attempt.isWatchDown {
      try attempt.report(ObjectEvent(isWarning: true, reason: "WatchDown", message: Self.message))
    }
    return outcome
  }
}
