internal import JSONText
package import Primitives

/// Writes events about objects, which `kubectl describe` and `kubectl get events` show.
package final class EventRecorder: Sendable {
  package enum Kind: String, Sendable { case normal = "Normal", warning = "Warning" }

  private static let longestMessage = 1024

  private let api: any KubernetesAPI
  private let instance: String
  private let clock: WallClock
  private let random: RandomSource
  private let failed: @Sendable (KubernetesError) -> Void
  private let ledger = Locked(EventLedger())

  /// - Parameters:
  ///   - instance: names this process, such as the pod's name.
  ///   - failed: receives errors of the API server. Events are never worth a failure of something else.
  package init(
    _ api: any KubernetesAPI, instance: String, clock: WallClock = .system, random: RandomSource = .system,
    failed: @escaping @Sendable (KubernetesError) -> Void
  ) {
    self.api = api
    self.instance = instance
    self.clock = clock
    self.random = random
    self.failed = failed
  }

  /// Waits for the API server where the event has to be written.
  package func record(_ kind: Kind, reason: String, _ message: String, about object: KubernetesObject) {
    let now = clock.now()
    let message = Self.shortened(message)
    let key = [object.kind, object.name.description, object.uid, kind.rawValue, reason, message].joined(separator: "\n")
    do throws(KubernetesError) {
      switch ledger.withLock({ $0.add(key, now: now) }) {
      case .nothing: return
      case .raise(let event, let count):
        if try raise(event, to: count, now) { return }
      case .create: break
      }
      let event = event(kind, reason, message, object, now)
      // Before the request, so that events that come meanwhile are counted and not written.
      ledger.withLock { $0.created(event.name, key, now: now) }
      _ = try api.create(.event, event)
    } catch { failed(error) }
  }

  /// - Returns: false if the API server has deleted the event.
  private func raise(_ event: ObjectName, to count: Int64, _ now: Timestamp) throws(KubernetesError) -> Bool {
    do throws(KubernetesError) {
      let change: JSONObject = ["count": .int(count), "lastTimestamp": .string(Self.text(now))]
      _ = try api.patch(.event, event, .merge(change), subresource: "")
      return true
    } catch {
      if error.isNotFound { return false }
      throw error
    }
  }

  private func event(
    _ kind: Kind, _ reason: String, _ message: String, _ object: KubernetesObject, _ now: Timestamp
  ) -> KubernetesObject {
    // Events about objects without a namespace belong to this one.
    let namespace = object.name.namespace.isEmpty ? "default" : object.name.namespace
    let suffix = Hex.encode(random.bytes(8))
    // A name has at most 253 bytes, and each of its parts ends with a letter or digit.
    var prefix = String(decoding: object.name.name.utf8.prefix(200), as: UTF8.self)
    while prefix.hasSuffix("-") || prefix.hasSuffix(".") { prefix.removeLast() }
    var event = KubernetesObject(.event, ObjectName(namespace: namespace, name: "\(prefix).\(suffix)"))
    var about: JSONObject = [
      "apiVersion": .string(object.apiVersion), "kind": .string(object.kind), "name": .string(object.name.name),
      "uid": .string(object.uid), "resourceVersion": .string(object.resourceVersion),
    ]
    if !object.name.namespace.isEmpty { about["namespace"] = .string(namespace) }
    event["involvedObject"] = .object(about)
    event["type"] = .string(kind.rawValue)
    event["reason"] = .string(reason)
    event["message"] = .string(message)
    event["count"] = 1
    event["firstTimestamp"] = .string(Self.text(now))
    event["lastTimestamp"] = .string(Self.text(now))
    event["source"] = ["component": "coffer"]
    event["reportingComponent"] = "coffer"
    event["reportingInstance"] = .string(instance)
    return event
  }

  /// These fields have whole seconds.
  private static func text(_ time: Timestamp) -> String { Timestamp(seconds: time.seconds).rfc3339 }

  /// Cuts between characters.
  private static func shortened(_ message: String) -> String {
    if message.utf8.count <= longestMessage { return message }
    var text = Substring(message)
    while text.utf8.count > longestMessage - 3 { text = text.dropLast(max(1, (text.utf8.count - longestMessage) / 4)) }
    return text + "…"
  }
}
