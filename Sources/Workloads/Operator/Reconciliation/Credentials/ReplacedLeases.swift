internal import JSONText
package import KubernetesClient
package import Primitives

/// A lease that was in a Secret, and has been replaced there. Nobody renews it any more.
package struct ReplacedLease: Sendable, Equatable {
  /// Empty if the server is not asked about it.
  var id: String
  /// When the Secret had the lease, in whole seconds. A container that started in this time has taken it.
  package fileprivate(set) var delivery: Range<Timestamp>
  package var end: Timestamp
}

/// The record of a resource's replaced leases. It is an annotation, because the schemas of the status belong to the
/// original operators.
package struct ReplacedLeases: Sendable, Equatable {
  package static let annotation: String = "coffer.dev/replaced-leases"
  /// Ended leases share one place, so only a burst of replacements reaches this.
  private static let maxCount: Int = 16

  /// Oldest first.
  package private(set) var all: [ReplacedLease]
  private let created: Timestamp?

  /// Leaves out what cannot be read, because anybody who may edit the resource can change the annotation.
  package init(of resource: KubernetesObject) {
    created = resource.creationTime
    let items = resource.annotations[Self.annotation].flatMap { try? JSONParser.parse($0).arrayValue } ?? []
    all = items.suffix(Self.maxCount).compactMap { item in
      func time(_ name: String) -> Timestamp? { item[name]?.stringValue.flatMap { Timestamp(rfc3339: $0) } }
      guard let from = time("from"), let replaced = time("replaced"), let end = time("end"), from <= replaced else {
        return nil
      }
      return ReplacedLease(id: item["lease"]?.stringValue ?? "", delivery: from..<replaced, end: end)
    }
  }

  var text: String {
    let items = all.map { lease -> JSONValue in
      [
        "lease": .string(lease.id), "from": .string(lease.delivery.lowerBound.rfc3339),
        "replaced": .string(lease.delivery.upperBound.rfc3339), "end": .string(lease.end.rfc3339),
      ]
    }
    return JSONText(.array(items)).string
  }

  /// Notes that the Secret has got new leases instead of these, which end at `end` at the latest.
  mutating func add(_ ids: [String], end: Timestamp, now: Timestamp) {
    let replaced = Timestamp(seconds: now.seconds)
    let from = min(all.last?.delivery.upperBound ?? created ?? replaced, replaced)
    all += ids.map { ReplacedLease(id: $0, delivery: from..<replaced, end: Timestamp(seconds: end.seconds)) }
    all = all.suffix(Self.maxCount)
  }

  /// Corrects the ends by what the server says, and joins the leases that have ended.
  /// - Parameter ask: nil if the server does not tell.
  mutating func update(now: Timestamp, ask: (_ id: String) -> CredentialState?) {
    var updated: [ReplacedLease] = []
    for var lease in all {
      switch lease.id.isEmpty ? nil : ask(lease.id) {
      case .ended?:
        lease.end = min(lease.end, Timestamp(seconds: now.seconds))
        lease.id = ""
      // A small difference comes from the time that the request takes.
      case .valid(let remaining?)?:
        if abs((now + remaining - lease.end).seconds) > 2 { lease.end = Timestamp(seconds: (now + remaining).seconds) }
      case .valid(nil)?, nil: if lease.end <= now { lease.id = "" }
      }
      if let last = updated.last, [last, lease].allSatisfy({ $0.id.isEmpty && $0.end <= now }),
        last.delivery.lowerBound <= lease.delivery.lowerBound, lease.delivery.lowerBound <= last.delivery.upperBound
      {
        lease.delivery = last.delivery.lowerBound..<lease.delivery.upperBound
        updated.removeLast()
      }
      updated.append(lease)
    }
    all = updated
  }
}
