import JSONText
import Primitives
import Testing

@testable import KubernetesClient

struct EventTests {
  private let now = Locked(Timestamp(seconds: 1_000_000))
  private let cluster = MemoryCluster()
  private let failures = Locked<[KubernetesError]>([])
  private let events = "/api/v1/namespaces/shop/events"

  private var secret: KubernetesObject {
    var secret = KubernetesObject(.secret, ObjectName(namespace: "shop", name: "web"))
    secret.metadata["uid"] = "u1"
    return secret
  }

  private func recorder() -> EventRecorder {
    let (now, failures) = (now, failures)
    return EventRecorder(
      cluster.client, instance: "pod-1", clock: WallClock { now.withLock { $0 } }, random: .seeded(1),
      failed: { error in failures.withLock { $0.append(error) } })
  }

  private func pass(_ time: TimeSpan) { now.withLock { $0 = $0 + time } }

  @Test func aRepeatedEventRaisesTheCountOfTheFirst() throws {
    let recorder = recorder()
    for _ in 0..<10 {
      recorder.record(.warning, reason: "Sealed", "the server is sealed", about: secret)
      pass(.seconds(40))
    }
    #expect(cluster.requests.map { $0.prefix(5) } == ["POST ", "PATCH"])
    let path = String(cluster.requests[1].dropFirst(6))
    let event = try #require(cluster.object(path))
    #expect(event["count"] == 9)
    #expect(event["lastTimestamp"] == "1970-01-12T13:52:00Z")
    #expect(event["involvedObject"]?["uid"] == "u1" && event["type"] == "Warning")
  }

  @Test func otherTextsAndObjectsHaveEventsOfTheirOwn() {
    let recorder = recorder()
    var other = secret
    other.metadata["uid"] = "u2"
    recorder.record(.normal, reason: "Synced", "one", about: secret)
    recorder.record(.normal, reason: "Synced", "two", about: secret)
    recorder.record(.normal, reason: "Synced", "one", about: other)
    #expect(cluster.requests == Array(repeating: "POST " + events, count: 3))
  }

  @Test func writesADeletedEventAgain() {
    let recorder = recorder()
    recorder.record(.normal, reason: "Synced", "one", about: secret)
    pass(.minutes(50))
    recorder.record(.normal, reason: "Synced", "one", about: secret)
    cluster.remove(String(cluster.requests[1].dropFirst(6)))
    pass(.minutes(6))
    recorder.record(.normal, reason: "Synced", "one", about: secret)
    pass(.hours(2))
    recorder.record(.normal, reason: "Synced", "one", about: secret)
    #expect(cluster.requests.map { $0.prefix(5) } == ["POST ", "PATCH", "PATCH", "POST ", "POST "])
    #expect(failures.withLock { $0 }.isEmpty)
  }

  @Test func failuresAndLongTextsDoNoHarm() throws {
    let recorder = recorder()
    cluster.isReachable = false
    recorder.record(.normal, reason: "Synced", "one", about: secret)
    #expect(failures.withLock { $0 }.count == 1)
    cluster.isReachable = true
    recorder.record(.normal, reason: "Long", String(repeating: "ö", count: 3000), about: secret)
    #expect(cluster.requests.count == 1 && failures.withLock { $0 }.count == 1)
  }
}
