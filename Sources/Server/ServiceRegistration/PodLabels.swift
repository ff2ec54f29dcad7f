internal import JSONText
package import KubernetesClient
internal import Primitives
package import ServerLogging

/// What the labels of a server's pod say. Kubernetes Services select pods by them, and so find the leader.
package struct ServerLabels: Sendable, Equatable {
  package var isActive = false
  package var isInitialized = false
  package var isSealed = true
  /// The chart drops no pod that is still a member.
  package var isRemoved: Bool = false
  package var version: String
  /// The Services of OpenBao's chart select the same labels with another prefix.
  package var replacesOpenBao: Bool = false

  package init(version: String) { self.version = version }

  var json: JSONObject {
    var labels = JSONObject()
    for prefix in replacesOpenBao ? ["vault-", "openbao-"] : ["vault-"] {
      labels[prefix + "active"] = .string(String(isActive))
      labels[prefix + "initialized"] = .string(String(isInitialized))
      labels[prefix + "perf-standby"] = .string("false")
      labels[prefix + "sealed"] = .string(String(isSealed))
      labels[prefix + "version"] = .string(Self.labelValue(version))
    }
    labels["coffer.dev/removed"] = isRemoved ? JSONValue.string("true") : JSONValue.null
    return labels
  }

  /// Label values have at most 63 characters: letters, digits, `-`, `_` and `.`, with letters or digits at both ends.
  static func labelValue(_ text: String) -> String {
    let bytes = text.utf8.prefix(63).map { $0.isASCIIAlphanumeric || $0 == 0x2D || $0 == 0x2E ? $0 : UInt8(ascii: "_") }
    return String(decoding: bytes.trimming { !$0.isASCIIAlphanumeric }, as: UTF8.self)
  }
}

/// Keeps the labels of the server's own pod up to date (`service_registration "kubernetes"`).
package final class PodLabels: Sendable {
  private static let interval = TimeSpan.milliseconds(250)
  private static let retryInterval = TimeSpan.seconds(2)

  private let client: any KubernetesAPI
  private let pod: ObjectName
  private let log: Logger
  private let current: @Sendable () -> ServerLabels
  private let isStopped = ConditionLocked(false)
  private let thread = Locked<BackgroundThread?>(nil)

  /// - Parameter current: the state of the server; called several times a second.
  package init(
    _ client: any KubernetesAPI, pod: ObjectName, log: Logger, current: @escaping @Sendable () -> ServerLabels
  ) {
    self.client = client
    self.pod = pod
    self.log = log
    self.current = current
  }

  package func start() { thread.withLock { $0 = BackgroundThread { [self] in follow() } } }

  private func follow() {
    var applied: ServerLabels?
    var failure = ""
    func wait(_ time: TimeSpan) -> Bool { isStopped.wait(atMost: time) { $0 ? true : nil } ?? false }
    while true {
      let wanted = current()
      if wanted != applied {
        do throws(KubernetesError) {
          try apply(wanted)
          applied = wanted
          failure = ""
        } catch {
          if failure != error.description {
            log.error("cannot label this pod; will retry", [("pod", pod.name), ("error", error.description)])
          }
          failure = error.description
          if wait(Self.retryInterval) { return }
        }
      }
      if wait(Self.interval) { return }
    }
  }

  func apply(_ labels: ServerLabels) throws(KubernetesError) {
    _ = try client.patch(
      .pod, pod, .merge(["metadata": ["labels": .object(labels.json)]]), subresource: "")
  }

  /// Takes the pod out of the leader's Service.
  package func stop() {
    isStopped.update { $0 = true }
    thread.withLock { $0 }?.join()
    var last = current()
    last.isActive = false
    last.isSealed = true
    try? apply(last)
  }
}
