import JSONText
import Primitives
import Testing

@testable import KubernetesClient

struct LeaderElectionTests {
  private let name = ObjectName(namespace: "coffer", name: "operator")
  private let path = "/apis/coordination.k8s.io/v1/namespaces/coffer/leases/operator"

  private func lease(_ holder: String, renewed: String) -> KubernetesObject {
    var lease = KubernetesObject(.lease, name)
    lease["spec"] = [
      "holderIdentity": .string(holder), "leaseDurationSeconds": 15, "renewTime": .string(renewed),
      "leaseTransitions": 3,
    ]
    return lease
  }

  private func time(_ seconds: Int64) -> Timestamp { Timestamp(seconds: 1_000_000 + seconds) }

  @Test func takesALeaseThatHasNotChangedForItsDuration() {
    var candidate = Candidate(identity: "b", times: LeaseTimes())
    #expect(candidate.mayWrite(lease("a", renewed: "1"), now: time(0)) == false)
    #expect(candidate.mayWrite(lease("a", renewed: "2"), now: time(14)) == false)
    #expect(candidate.mayWrite(lease("a", renewed: "2"), now: time(28)) == false)
    #expect(candidate.mayWrite(lease("a", renewed: "2"), now: time(29)) == true)
    #expect(candidate.timeLeft(time(29)) == .zero)
  }

  @Test func takesAFreeLeaseAtOnce() {
    var candidate = Candidate(identity: "b", times: LeaseTimes())
    #expect(candidate.mayWrite(nil, now: time(0)) == true)
    #expect(candidate.mayWrite(lease("", renewed: "1"), now: time(0)) == true)
    let taken = candidate.lease(name, after: lease("", renewed: "1"), time: Timestamp(nanoseconds: 1_000_042_000))
    #expect(taken.spec["holderIdentity"] == "b" && taken.spec["leaseTransitions"] == 4)
    #expect(taken.spec["renewTime"] == "1970-01-01T00:00:01.000042Z")
  }

  @Test func stopsBeforeTheLeaseEnds() {
    var candidate = Candidate(identity: "b", times: LeaseTimes())
    candidate.wrote(sent: time(0))
    #expect(candidate.timeLeft(time(9)) == .seconds(1))
    #expect(candidate.timeLeft(time(10)) == .zero)
  }

  /// Runs several replicas in virtual time. Their threads take turns at each pause.
  @Test func thereIsOneLeaderWhileReplicasFail() throws {
    let times = LeaseTimes()
    let random = RandomSource.seeded(5)
    var candidates = (0..<3).map { Candidate(identity: "r\($0)", times: times) }
    var stored: KubernetesObject?
    var leaders = 0
    var failing = 0
    for second in Int64(0)..<5000 {
      if second % 60 == 0 { failing = Int(random.below(4)) }
      for index in candidates.indices where index != failing && random.below(2) == 0 {
        if candidates[index].mayWrite(stored, now: time(second)) {
          stored = candidates[index].lease(name, after: stored, time: time(second))
          candidates[index].wrote(sent: time(second))
        }
      }
      let count = candidates.count { $0.timeLeft(time(second)) > .zero }
      #expect(count <= 1)
      leaders += count
    }
    #expect(leaders > 3500)
  }

  // MARK: The runner

  /// A clock that moves with each pause.
  private final class Clock: Sendable {
    let now = Locked(Timestamp(seconds: 1_000_000))
    var wall: WallClock { WallClock { self.now.withLock { $0 } } }
  }

  private func election(
    _ cluster: MemoryCluster, _ identity: String, _ clock: Clock, _ pause: @escaping @Sendable (Int) -> Void
  ) -> LeaderElection {
    let pauses = Locked(0)
    var timing = LeaderElection.Timing()
    timing.uptime = clock.wall
    timing.wall = clock.wall
    timing.pause = { time in
      clock.now.withLock { $0 = $0 + time }
      pause(
        pauses.withLock { pauses -> Int in
          pauses += 1
          return pauses
        })
    }
    return LeaderElection(cluster.client, lease: name, identity: identity, timing: timing)
  }

  /// What a replica reports when the steps happen at its pauses.
  private func run(_ cluster: MemoryCluster, _ steps: @escaping @Sendable (Int) -> Void, until last: Int) -> [Bool] {
    let report = Locked<[Bool]>([])
    let running = Locked<LeaderElection?>(nil)
    let election = election(cluster, "a", Clock()) { pause in
      steps(pause)
      // `stop` waits for the thread, which is this one.
      if pause == last { BackgroundThread { running.withLock { $0 }?.stop() }?.detach() }
      if pause >= last { running.withLock { $0 }?.waitUntilStopping() }
    }
    running.withLock { $0 = election }
    election.run(failed: { _ in }, changed: { isLeader in report.withLock { $0.append(isLeader) } })
    running.withLock { $0 = nil }
    return report.withLock { $0 }
  }

  @Test func givesTheLeaseBackAtTheEnd() {
    let cluster = MemoryCluster()
    #expect(run(cluster, { _ in }, until: 3) == [true, false])
    #expect(cluster.object(path)?["spec"]?["holderIdentity"] == "")
    #expect(cluster.requests.count { $0.hasPrefix("GET") } == 1)
  }

  @Test func stopsWhenItCannotRenew() {
    let cluster = MemoryCluster()
    let report = run(
      cluster,
      { pause in
        if pause == 2 { cluster.isReachable = false }
        if pause == 20 { cluster.isReachable = true }
      }, until: 25)
    #expect(report == [true, false, true, false])
  }
}
