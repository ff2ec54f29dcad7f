import Glibc
import Primitives
import Testing

@testable import Agent

@Suite struct SupervisorTests {
  private let start = Timestamp(seconds: 1000)

  private func supervisor(restarts: Bool = true) -> ExecSupervisor {
    ExecSupervisor(ExecConfiguration(command: ["app"], restartsOnChange: restarts, stopSignal: SIGUSR1))
  }

  @Test func startsTheProgramWhenAllVariablesAreThere() {
    var supervisor = supervisor()
    #expect(supervisor.next(at: start) == .wait(until: nil))
    supervisor.rendered(["A": "1"], at: start)
    #expect(supervisor.next(at: start) == .start(["A": "1"]))
    #expect(supervisor.next(at: start) == .wait(until: nil))
  }

  @Test func restartsAfterTwoQuietSeconds() {
    var supervisor = supervisor()
    supervisor.rendered(["A": "1"], at: start)
    _ = supervisor.next(at: start)
    supervisor.rendered(["A": "1"], at: start)
    #expect(supervisor.next(at: start) == .wait(until: nil))
    supervisor.rendered(["A": "2"], at: start)
    supervisor.rendered(["A": "3"], at: start + .seconds(1))
    #expect(supervisor.next(at: start + .seconds(2)) == .wait(until: start + .seconds(3)))
    #expect(supervisor.next(at: start + .seconds(3)) == .signal(SIGUSR1))
    supervisor.exited(0)
    #expect(supervisor.next(at: start + .seconds(3)) == .start(["A": "3"]))
  }

  @Test func killsAProgramThatDoesNotStop() {
    var supervisor = supervisor()
    supervisor.rendered(["A": "1"], at: start)
    _ = supervisor.next(at: start)
    supervisor.stop()
    #expect(supervisor.next(at: start) == .signal(SIGUSR1))
    #expect(supervisor.next(at: start) == .wait(until: start + .seconds(30)))
    #expect(supervisor.next(at: start + .seconds(30)) == .kill)
    supervisor.exited(137)
    #expect(supervisor.next(at: start + .seconds(30)) == .exit(137))
  }

  @Test func endsWithTheProgram() {
    var supervisor = supervisor()
    supervisor.rendered(["A": "1"], at: start)
    _ = supervisor.next(at: start)
    supervisor.exited(7)
    #expect(supervisor.next(at: start) == .exit(7))
  }

  @Test func neverRestartsIfConfigured() {
    var supervisor = supervisor(restarts: false)
    supervisor.rendered(["A": "1"], at: start)
    _ = supervisor.next(at: start)
    supervisor.rendered(["A": "2"], at: start)
    #expect(supervisor.next(at: start + .hours(1)) == .wait(until: nil))
  }
}
