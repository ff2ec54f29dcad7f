import Primitives
import Testing

@testable import KubernetesClient

struct WatchMachineTests {
  private let random = RandomSource.seeded(1)
  private let unreachable = KubernetesError(status: 0, "connection refused")

  @Test func continuesFromTheLastVersion() {
    var machine = WatchMachine()
    #expect(machine.step == .list)
    machine.listed(version: "10")
    #expect(machine.step == .watch(from: "10"))
    machine.received(version: "12")
    #expect(machine.ended(after: .minutes(5), random: random) == .zero)
    #expect(machine.step == .watch(from: "12"))
  }

  @Test func anOutageCostsNoList() {
    var machine = WatchMachine()
    machine.listed(version: "10")
    for status in [0, 401, 429, 500, 503] {
      _ = machine.failed(KubernetesError(status: status, "down"), random: random)
      #expect(machine.step == .watch(from: "10"), "status \(status)")
    }
  }

  @Test(arguments: [
    KubernetesError(status: 410, reason: "Gone", "too old resource version"),
    KubernetesError(status: 410, reason: "Expired", "too old resource version"),
    KubernetesError(status: 504, reason: "Timeout", causes: ["ResourceVersionTooLarge"], "Timeout"),
    KubernetesError(status: 403, reason: "Forbidden", "forbidden"),
  ])
  func beginsAgainWithAList(after error: KubernetesError) {
    var machine = WatchMachine()
    machine.listed(version: "10")
    let pause = machine.failed(error, random: random)
    #expect(machine.step == .list)
    #expect((pause == .zero) == error.isExpired)
  }

  @Test func aVersionThatExpiresEachTimeIsListedEverMoreSlowly() {
    var machine = WatchMachine()
    var pauses: [TimeSpan] = []
    for _ in 0..<8 {
      machine.listed(version: "10")
      pauses.append(machine.failed(KubernetesError(status: 410, "gone"), random: random))
    }
    #expect(pauses[0] == .zero)
    #expect(pauses[1] > .zero)
    #expect(pauses[7] > .seconds(10))
  }

  @Test func pausesGrowToHalfAMinuteAndEndWithNews() {
    var machine = WatchMachine()
    var pauses: [TimeSpan] = []
    for _ in 0..<100 { pauses.append(machine.failed(unreachable, random: random)) }
    #expect(pauses[0] >= .milliseconds(400) && pauses[0] < .milliseconds(800))
    #expect(pauses[6...].allSatisfy { $0 >= .seconds(15) && $0 <= .seconds(30) })
    machine.listed(version: "10")
    machine.received(version: "11")
    #expect(machine.failed(unreachable, random: random) < .seconds(1))
  }

  @Test func obeysTheServersPause() {
    var machine = WatchMachine()
    let throttled = KubernetesError(status: 429, retryAfter: .seconds(20), "too many requests")
    #expect(machine.failed(throttled, random: random) == .seconds(20))
  }

  @Test func connectionsThatEndAtOnceCountAsFailures() {
    var machine = WatchMachine()
    machine.listed(version: "10")
    #expect(machine.ended(after: .milliseconds(1), random: random) > .zero)
  }
}
