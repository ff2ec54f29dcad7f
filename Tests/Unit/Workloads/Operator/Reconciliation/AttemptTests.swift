import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import SampleFixture
import Testing

@Suite struct AttemptTests {
  private static let name = ObjectName(namespace: "shop", name: "web")

  private func attempt(_ objects: [ObjectKey: KubernetesObject] = [:]) -> Attempt {
    Attempt(now: Timestamp(seconds: 1000), seed: 7, cache: { objects[$0] }, search: { _, _ in [] })
  }

  @Test func eachActionIsPerformedOnce() {
    var performed: [String] = []
    var runs = 0
    let outcome = attempt().run { attempt throws(Interruption) in
      runs += 1
      let first = try attempt.get(.secret, Self.name)
      let second = try attempt.get(.configMap, Self.name)
      return AttemptOutcome(first == nil && second != nil ? .never : .retry("wrong results"))
    } perform: { action in
      guard case .get(let type, let name) = action else { return .done }
      performed.append(type.plural)
      return .object(type == .secret ? nil : KubernetesObject(type, name))
    }
    #expect(outcome == AttemptOutcome(.never))
    #expect(performed == ["secrets", "configmaps"])
    #expect(runs == 1)
  }

  @Test func errorsReachTheReconcilerAndEndTheAttempt() {
    let outcome = attempt().run { attempt throws(Interruption) in
      do throws(Interruption) { _ = try attempt.get(.secret, Self.name) } catch {
        try attempt.report(ObjectEvent(isWarning: true, reason: "Failed", message: error.description))
        throw error
      }
      return AttemptOutcome(.never)
    } perform: { action in
      if case .report = action { return .done }
      return .kubernetesError(KubernetesError(status: 403, "secrets is forbidden"))
    }
    #expect(outcome == AttemptOutcome(.retry("secrets is forbidden")))
  }

  @Test func aStoppedAttemptFailsAlthoughItsReconcilerIgnoresErrors() {
    var performed = 0
    var isLate = false
    let outcome = attempt().run { attempt throws(Interruption) in
      for late in [false, true, false] {
        isLate = late
        _ = try? attempt.get(.secret, Self.name)
      }
      return AttemptOutcome(.never)
    } perform: { _ in
      performed += 1
      return .object(nil)
    } stop: {
      isLate ? "late" : nil
    }
    #expect(outcome == AttemptOutcome(.retry("late")))
    #expect(performed == 1)
  }

  @Test func tooMuchDataEndsTheAttempt() {
    let password = Credential.secret(Self.name, key: "password", uid: "", digest: "")
    let login = LoginSettings(
      connection: ServerConnection(address: "https://vault"), mount: "userpass",
      method: .userpass(username: "shop", password: password))
    let outcome = attempt().run { attempt throws(Interruption) in
      for _ in 0..<100 { _ = try attempt.send(ServerRequest(login, "GET", "secret/data/web")) }
      return AttemptOutcome(.never)
    } perform: { _ in
      .response(ServerResponse(status: 200, json: [:], bytes: 4 << 20))
    }
    #expect(outcome == AttemptOutcome(.retry("the resource reads too much data")))
  }

  @Test func aReconcilerThatNeverEndsIsStopped() {
    let outcome = attempt().run(maxActions: sampled(0..<10_000).count) { attempt throws(Interruption) in
      while true { _ = try attempt.get(.secret, Self.name) }
    } perform: { _ in
      .object(nil)
    }
    guard case .retry = outcome.next else {
      Issue.record("the attempt ended with \(outcome)")
      return
    }
  }

  @Test func anIntervalIsAnUpperLimit() {
    for seed in 0..<100 as Range<UInt64> {
      let attempt = Attempt(
        now: Timestamp(seconds: 0), seed: seed &* 0x9E37_79B9_7F4A_7C15, cache: { _ in nil }, search: { _, _ in [] })
      let span = attempt.within(.seconds(100))
      #expect((TimeSpan.seconds(85)...TimeSpan.seconds(95)).contains(span))
    }
  }
}
