internal import JSONText
package import KubernetesClient
package import Primitives

/// Keeps the record from which `coffer kubernetes status` tells which pods have a dead credential.
extension Attempt {
  /// Call it when the resource's Secret has got new leases instead of these.
  /// - Parameter isOnSameServer: false if an edit may have moved the resource. Another server would call them ended.
  package func noteReplaced(_ leases: [String], end: Timestamp, of resource: KubernetesObject, isOnSameServer: Bool) {
    var record = memory.unwrittenLeases ?? ReplacedLeases(of: resource)
    record.add(isOnSameServer ? leases : [""], end: end, now: (try? currentTime()) ?? now)
    memory.unwrittenLeases = record
  }

  /// Writes the record, and asks about the leases in it until they have ended: a revocation, or the end of their token,
  /// can come early. A failure is no failure of the sync, so it only causes another attempt.
  /// - Parameter request: returns the request that makes leases like this one.
  package func followReplacedLeases(
    _ type: ResourceType, _ resource: KubernetesObject, request: (_ lease: String) -> ServerRequest?
  ) {
    let stored = ReplacedLeases(of: resource)
    var record = memory.unwrittenLeases ?? stored
    record.update(now: now) { lease in
      request(lease).flatMap { try? ask(about: CurrentCredential(lease: lease), of: $0, in: nil) }
    }
    for lease in record.all where !lease.id.isEmpty {
      lookAgain(at: min(now + Self.defaultInterval, max(now, lease.end) + .seconds(2)))
    }
    let metadata: JSONObject = [
      "uid": .string(resource.uid), "annotations": [ReplacedLeases.annotation: .string(record.text)],
    ]
    do throws(Interruption) {
      if record != stored { try patch(type, resource.name, .merge(["metadata": .object(metadata)])) }
      memory.unwrittenLeases = nil
    } catch {
      memory.unwrittenLeases = record
      lookAgain(after: RolloutRestart.retryInterval)
    }
  }
}
