internal import KubernetesClient
internal import Primitives

/// The steps of a handover that differ between the original operators.
protocol OperatorSwitch {
  /// The request for the plan.
  var request: HandoverRequest { get }

  /// Whether `handOver` has changed anything.
  var hasMoved: Bool { get }

  /// What a person should know before the handover.
  func warnings() throws(KubernetesError) -> [String]

  /// The titles of the objects that `handOver` will leave with the original operator, although they should move.
  func leftBehind() throws(KubernetesError) -> [String]

  /// What a person has to do before the handover.
  /// - Parameter home: the namespace of Coffer's operator; nil if that does not run.
  func problems(home: String?) throws(KubernetesError) -> [String]

  /// Moves the resources to Coffer.
  /// - Parameter report: receives a line for each change, and for each that a person has to make.
  mutating func handOver(report: (String) -> Void) throws(KubernetesError)

  /// What going back will change. It needs no operator, because Coffer's may be the reason to go back.
  func planOfReturn() throws(KubernetesError) -> HandoverReport

  /// Moves the resources back: after `handOver` those that it has moved, and otherwise all.
  /// - Returns: what the original operator has not synced in time. Empty if it syncs again.
  func giveBack(_ waiting: Waiting, report: (String) -> Void) throws(KubernetesError) -> [String]
}

extension KubernetesAPI {
  /// - Returns: no objects if the cluster lacks the type, or if it belongs to no namespace and one is asked for.
  func objects(_ type: ResourceType, namespace: String? = nil) throws(KubernetesError) -> [KubernetesObject] {
    guard type.isNamespaced || namespace == nil else { return [] }
    do throws(KubernetesError) { return try list(type, namespace: namespace, selector: "").objects } catch {
      if error.isNotFound { return [] }
      throw error
    }
  }
}
