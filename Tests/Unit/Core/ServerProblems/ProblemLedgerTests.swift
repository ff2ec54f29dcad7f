import JSONText
import Primitives
import ServerProblems
import Testing

@Suite struct ProblemLedgerTests {
  let now = Timestamp(seconds: 1_800_000_000)
  let full = ServerProblem(.volumeFull, "0 bytes are free")

  @Test func onlyACompleteCheckEndsAProblem() {
    var ledger = ProblemLedger()
    #expect(ledger.record(.complete([full]), of: .storage, now: now, uptime: .zero).map(\.hasEnded) == [false])
    _ = ledger.record(.failed("no answer"), of: .storage, now: now + .hours(9000), uptime: .hours(9000))
    #expect(ledger.problems().map(\.id) == ["volume_full", "check_failed:storage"])
    _ = ledger.record(.partial([]), of: .storage, now: now, uptime: .hours(9000))
    _ = ledger.record(.complete([]), of: .audit, now: now, uptime: .hours(9000))
    #expect(ledger.problems().map(\.since) == [now])
    #expect(ledger.record(.complete([]), of: .storage, now: now, uptime: .hours(9000)).map(\.hasEnded) == [true])
  }

  @Test func aProblemThatGetsWorseIsToldAtOnceAndBeforeTheEndOfTheFirst() throws {
    var ledger = ProblemLedger()
    _ = ledger.record(.complete([ServerProblem(.volumeLow, "")]), of: .storage, now: now, uptime: .zero)
    ledger.noteDelivery(of: try #require(ledger.dueMessages(delay: .minutes(1), uptime: .hours(1)).first))
    _ = ledger.record(.complete([full]), of: .storage, now: now, uptime: .hours(1))
    #expect(ledger.dueMessages(delay: .minutes(1), uptime: .hours(1)).first?.problem.kind == .volumeFull)
    #expect(ledger.problems(olderThan: .minutes(1), uptime: .hours(1)).count == 1)
  }

  @Test func aFullListEndsNothingAndCountsTheRest() {
    var ledger = ProblemLedger()
    let found = (0..<25).map { ServerProblem(.auditFailing, "", of: "\($0)") }
    _ = ledger.record(.complete(Array(found[5...])), of: .audit, now: now, uptime: .zero)
    let changes = ledger.record(.complete(found), of: .audit, now: now, uptime: .zero)
    #expect(changes.map(\.problem.id) == ["problems_omitted:audit_failing"] && ledger.problems().count == 21)
  }

  @Test(arguments: [(20, true), (2, false)])
  func aProblemThatComesAndGoesIsToldOnceItsTimeAddsUp(secondsOfEachMinute: Int64, isTold: Bool) {
    var ledger = ProblemLedger()
    var wasDue = false
    for second in Int64(0)..<1800 {
      let found = second % 60 < secondsOfEachMinute ? [full] : []
      _ = ledger.record(.complete(found), of: .storage, now: now, uptime: .seconds(second))
      wasDue = wasDue || !ledger.dueMessages(delay: .minutes(1), uptime: .seconds(second)).isEmpty
    }
    #expect(wasDue == isTold)
  }

  @Test func aGroupOfAnEarlierReleaseIsSplitWithoutAMessage() {
    var ledger = ProblemLedger()
    var group = ServerProblem(.secretsExpiring, "")
    group.since = now
    ledger.load([["check": "storage", "problem": group.json, "told": true]], ofCluster: false)
    let found = ["a", "b"].map { ServerProblem(.secretsExpiring, "", of: $0) }
    #expect(ledger.record(.complete(found), of: .storage, now: now + .hours(1), uptime: .zero).isEmpty)
    #expect(ledger.problems().map(\.id) == found.map(\.id) && ledger.dueMessages(delay: .zero, uptime: .zero).isEmpty)
  }

  @Test func anElectionIsNoProblem() {
    var ledger = ProblemLedger()
    for (seconds, isFound, count) in [(0, true, 0), (4, false, 0), (5, true, 0), (10, true, 1)] {
      let found = isFound ? [ServerProblem(.noLeader, "")] : []
      #expect(ledger.record(.complete(found), of: .role, now: now, uptime: .seconds(Int64(seconds))).count == count)
    }
  }

  /// The recipient of notifications ends up knowing exactly the current problems, although problems come and go,
  /// messages are delayed or lost, and the server restarts.
  @Test(arguments: 0..<200) func theOwnerEndsUpKnowingTheTruth(seed: UInt64) {
    var state = seed
    func pick(_ count: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % count
    }
    var (ledger, truth, known) = (ProblemLedger(), StringSet(), StringSet())
    var travelling: ProblemLedger.Change?
    func check() {
      let found = truth.sorted().map { ServerProblem(.auditFailing, "", of: $0) }
      _ = ledger.record(.complete(found), of: .audit, now: now, uptime: .zero)
    }
    func deliver(_ message: ProblemLedger.Change) {
      let name = message.problem.subject
      #expect(message.hasEnded ? known.remove(name) != nil : known.insert(name).inserted)
      ledger.noteDelivery(of: message)
    }
    for _ in 0..<60 {
      switch pick(6) {
      case 0, 1:
        let name = String(pick(3))
        if truth.remove(name) == nil { truth.insert(name) }
        check()
      case 2: travelling = ledger.dueMessages(delay: .zero, uptime: .zero).first
      case 3, 4:
        travelling.map(deliver)
        travelling = nil
      default:
        ledger.load(ledger.stored(ofCluster: false, uptime: .zero), ofCluster: false)
        travelling = nil
      }
    }
    check()
    while let message = ledger.dueMessages(delay: .zero, uptime: .zero).first { deliver(message) }
    #expect(known == truth)
  }

  @Test(arguments: [(true, 90), (false, nil)] as [(Bool, Int64?)])
  func aVolumeFillsByItsTrendAndNotByOneFile(isSteady: Bool, hours: Int64?) {
    var forecast = GrowthForecast()
    for hour in Int64(0)...10 {
      forecast.note(freeBytes: isSteady ? 360_000 - 3600 * hour : hour < 8 ? 360_000 : 100, at: now + .hours(hour))
    }
    #expect(forecast.timeUntilFull(freeBytes: 324_000) == hours.map { .hours($0) })
  }

  @Test(
    arguments: [
      (365, 22, false, false), (365, 20, false, true), (30, 10, false, false), (1, 1, false, true), (1, 1, true, false),
    ] as [(Int64, Int64, Bool, Bool)])
  func aCertificateWarnsWeeksAheadUnlessItIsShort(days: Int64, left: Int64, isRenewed: Bool, warns: Bool) {
    let end = now + .hours(24 * left)
    let certificate = CertificateEnd(listener: "l", start: end - .hours(24 * days), end: end)
    #expect((certificate.warning(at: now, isRenewed: isRenewed) != nil) == warns)
  }

  @Test(
    arguments: [
      ("https://discord.com/api/webhooks/1/a", .discord), ("https://hooks.slack.com/services/a", .slack),
      ("https://ntfy.sh/discord.com", .text),
    ] as [(String, NotificationFormat)])
  func theHostChoosesTheFormat(url: String, format: NotificationFormat) {
    #expect(NotificationFormat(url: ParsedURL(url)) == format)
  }
}
