import EngineAPI
import EngineFixture
import LoginBrakes
import Primitives
import SecretMemory
import Testing

struct LoginBrakeTests {
  private enum Failure: Error { case refused, unreachable, braked }

  private let now = Locked(Timestamp(seconds: 1_800_000_000))
  private let context: MountContext

  init() { context = .forTests(clock: WallClock { [now] in now.withLock { $0 } }) }

  /// Each call is like a restart.
  private func brake(_ password: String = "old") -> LoginBrake {
    RefusedLogins(context).brake(for: ["cn=a"], passwords: [SecretBytes(copying: password.utf8)])
  }

  /// Returns whether the password was sent.
  @discardableResult
  private func logIn(_ brake: LoginBrake, _ failure: Failure?, meanwhile: () -> Void = {}) -> Bool {
    var isSent = false
    func send() throws(Failure) {
      isSent = true
      meanwhile()
      if let failure { throw failure }
    }
    try? brake.attempt(braked: { _ in Failure.braked }, isRefusal: { $0 == .refused }, send)
    return isSent
  }

  @Test func workSendsARefusedPasswordFourTimesInTheFirstHourDespiteRestarts() {
    var attempts = 0
    for _ in 0..<360 {
      if logIn(brake(), .refused) { attempts += 1 }
      now.withLock { $0 = $0 + .seconds(10) }
    }
    #expect(attempts == 4)
    #expect(logIn(brake("new"), nil))
  }

  @Test func onlyASuccessOrAnotherPasswordLetsChecksGoOn() {
    logIn(brake(), .unreachable)
    #expect(brake().objectionToCheck == nil)
    logIn(brake(), .refused)
    logIn(brake(), .unreachable)
    now.withLock { $0 = $0 + .hours(1000) }
    #expect(brake().objectionToCheck?.contains("sys/problems/check") == true)
    #expect(brake("new").objectionToCheck == nil)
    logIn(brake(), nil)
    #expect(brake().objectionToCheck == nil)
  }

  @Test func aPersonGetsExactlyOneAttempt() throws {
    let brake = brake()
    for _ in 0..<2 { logIn(brake, .refused) }
    try brake.permitOneAttempt()
    #expect(brake.objectionToCheck == nil)
    #expect(logIn(brake, .refused))
    #expect(brake.objectionToCheck != nil)
    #expect(!logIn(brake, .refused))
  }

  @Test func overlappingLoginsCountAsOneRefusal() {
    let brake = brake()
    func crowd(_ size: Int) { if size > 0 { logIn(brake, .refused) { crowd(size - 1) } } }
    crowd(8)
    #expect(logIn(brake, nil))
  }

  @Test func observedWorkIsNeverHeldBackButStopsChecks() {
    // A pause that 0.5.0 has stored for a database.
    for _ in 0..<2 { logIn(brake(), .refused) }
    var attempts = 0
    func send(_ failure: Failure?) {
      try? brake().observe(isRefusal: { $0 == .refused }) { () throws(Failure) in
        attempts += 1
        if let failure { throw failure }
      }
    }
    for _ in 0..<10 { send(.refused) }
    #expect(attempts == 10)
    #expect(brake().objectionToCheck != nil)
    send(nil)
    send(.unreachable)
    #expect(brake().objectionToCheck == nil)
  }

  @Test func concurrentClientsShareOneAttempt() {
    let brake = brake()
    logIn(brake, .refused)
    var isSecondSent = true
    logIn(brake, .refused) { isSecondSent = logIn(brake, .refused) }
    #expect(!isSecondSent)
  }
}
