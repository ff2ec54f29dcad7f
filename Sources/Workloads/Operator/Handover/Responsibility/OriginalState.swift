package import KubernetesClient
internal import Primitives
internal import Reconciliation

/// What the pods and the Lease of an original operator tell about it.
package enum OriginalState: Sendable, Equatable {
  /// What `take-over` has done last. It notes that in the template of the original's pods.
  package enum Handover: String, Sendable {
    case takenOver = "taken-over"
    case givenBack = "given-back"

    static let annotation: String = "coffer.dev/handover"
  }

  /// The watches have not listed their objects yet.
  case unknown
  case gone
  /// It has this pod, but none that is ready.
  case notReady(pod: ObjectName, after: Handover?)
  /// It has a ready pod, or renews its Lease.
  case ready(after: Handover?)

  /// - Parameter pods: those of its controller that have not ended.
  package init(pods: [KubernetesObject], renewsLease: Bool = false) {
    let pods = pods.sorted { $0.name.description < $1.name.description }
    let marks = pods.compactMap { $0.annotations[Handover.annotation].flatMap(Handover.init) }
    let handover = marks.contains(.givenBack) ? .givenBack : marks.first
    if renewsLease || pods.contains(where: { $0.condition("Ready")?.status == .yes }) {
      self = .ready(after: handover)
    } else {
      self = pods.first.map { .notReady(pod: $0.name, after: handover) } ?? .gone
    }
  }

  /// Whether it may run.
  package var isPresent: Bool { self != .gone }
  var isReady: Bool { if case .ready = self { true } else { false } }

  /// It holds from the moment that the pod exists, or Coffer would sync again while the original restarts.
  var isGivenBack: Bool {
    switch self {
    case .notReady(_, let handover), .ready(let handover): handover == .givenBack
    case .unknown, .gone: false
    }
  }
}
