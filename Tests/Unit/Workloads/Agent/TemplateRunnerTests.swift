import Primitives
import Testing

@testable import Agent

@Suite struct TemplateRunnerTests {
  private let start = Timestamp(seconds: 1000)
  private let database = SecretQuery(.read, "database/creds/shop") ?? .placeholder
  private let settings = SecretQuery(.read, "secret/shop") ?? .placeholder

  @Test func differentQueriesShareNoAnswer() {
    #expect(SecretQuery(.write, "a", arguments: ["b": "c=d"]) != SecretQuery(.write, "a", arguments: ["b=c": "d"]))
  }

  private func runner(
    _ count: Int = 1, isFatal: Bool = true, hasCommand: Bool = false, quiet: QuietPeriod? = nil,
    _ change: (inout TemplateRunner.Settings) -> Void = { _ in }
  ) -> TemplateRunner {
    var settings = TemplateRunner.Settings()
    change(&settings)
    let template = (isFatal: isFatal, quietPeriod: quiet, hasCommand: hasCommand)
    var runner = TemplateRunner(
      Array(repeating: template, count: count), settings, random: .seeded(1), start: start)
    runner.tokenChanged(previousEnd: nil, at: start)
    return runner
  }

  /// All actions that are due.
  private func actions(_ runner: inout TemplateRunner, _ now: Timestamp) -> [TemplateRunner.Action] {
    var actions: [TemplateRunner.Action] = []
    while actions.count < 100 {
      let action = runner.next(at: now)
      if case .wait = action { break }
      actions.append(action)
    }
    return actions
  }

  @Test func aTemplateWaitsForAllItsSecrets() {
    var runner = runner()
    #expect(actions(&runner, start) == [.render(0)])
    runner.incomplete(0, [database, settings], at: start)
    #expect(Set(actions(&runner, start)) == [.fetch(database), .fetch(settings)])
    runner.fetched(database, .unlimited, at: start)
    #expect(actions(&runner, start) == [])
    runner.fetched(settings, .unlimited, at: start)
    #expect(actions(&runner, start) == [.render(0)])
    runner.rendered(0, [database, settings], hasChanged: true, at: start)
    #expect(runner.isComplete)
  }

  /// Vault's agent replaces accounts of databases when another secret of the template changes.
  @Test func anUpdateNeverTouchesOtherSecrets() {
    var runner = runner()
    _ = actions(&runner, start)
    runner.incomplete(0, [database, settings], at: start)
    _ = actions(&runner, start)
    runner.fetched(database, .lease(id: "l", ttl: .hours(24), isRenewable: true), at: start)
    runner.fetched(settings, .unlimited, at: start)
    _ = actions(&runner, start)
    runner.rendered(0, [database, settings], hasChanged: true, at: start)

    var now = start
    var fetches = 0
    while now < start + .hours(10) {
      now = now + .minutes(1)
      for action in actions(&runner, now) {
        switch action {
        case .fetch(let query):
          #expect(query == settings)
          fetches += 1
          runner.fetched(query, .unlimited, at: now)
        case .render(let index): runner.rendered(index, [database, settings], hasChanged: true, at: now)
        case .check(let query, _): runner.checked(query, hasEnded: false, at: now)
        default: Issue.record("unexpected \(action)")
        }
      }
    }
    #expect(fetches > 100)
  }

  @Test func templatesShareAnswers() {
    var runner = runner(2)
    #expect(actions(&runner, start) == [.render(0), .render(1)])
    runner.incomplete(0, [database], at: start)
    runner.incomplete(1, [database], at: start)
    #expect(actions(&runner, start) == [.fetch(database)])
    runner.fetched(database, .unlimited, at: start)
    #expect(actions(&runner, start) == [.render(0), .render(1)])
  }

  /// The response came after the template was rendered without it.
  @Test func anAnswerDuringARenderingIsNotLost() {
    var runner = runner(2)
    _ = actions(&runner, start)
    runner.incomplete(0, [database], at: start)
    _ = actions(&runner, start)
    runner.fetched(database, .unlimited, at: start)
    runner.incomplete(1, [database], at: start)
    #expect(actions(&runner, start) == [.render(0), .render(1)])
  }

  @Test func commandsRunWhenAllFilesAreWritten() {
    var runner = runner(2, hasCommand: true)
    _ = actions(&runner, start)
    runner.rendered(0, [], hasChanged: true, at: start)
    #expect(actions(&runner, start) == [])
    runner.rendered(1, [], hasChanged: true, at: start)
    #expect(actions(&runner, start) == [.run([0, 1])])
    runner.commandsFinished(at: start)
    #expect(actions(&runner, start) == [])
  }

  @Test func aQuietPeriodCollectsChanges() {
    var runner = runner(quiet: QuietPeriod(min: .seconds(5), max: .seconds(8)))
    _ = actions(&runner, start)
    runner.rendered(0, [settings], hasChanged: true, at: start)
    _ = actions(&runner, start)
    runner.fetched(settings, .unlimited, at: start)
    runner.fetched(settings, .unlimited, at: start + .seconds(4))
    #expect(actions(&runner, start + .seconds(7)) == [])
    #expect(actions(&runner, start + .seconds(8)) == [.render(0)])
  }

  @Test func errorsEndTheAgentOnlyIfConfigured() {
    var persistent = runner()
    _ = actions(&persistent, start)
    persistent.renderingFailed(0, [], "wrong", at: start)
    #expect(persistent.next(at: start) != .fail("wrong"))
    #expect(actions(&persistent, start + .seconds(1)) == [.render(0)])

    var strict = runner { $0.exitsOnFailure = true }
    _ = actions(&strict, start)
    strict.renderingFailed(0, [], "wrong", at: start)
    #expect(strict.next(at: start) == .fail("wrong"))

    var soft = runner(isFatal: false) { $0.exitsOnFailure = true }
    _ = actions(&soft, start)
    soft.renderingFailed(0, [], "wrong", at: start)
    #expect(soft.next(at: start) != .fail("wrong"))
  }

  @Test func aSecretIsRetriedBeforeItCountsAsAnError() {
    var runner = runner {
      $0.exitsOnFailure = true
      $0.retries = 2
    }
    _ = actions(&runner, start)
    runner.incomplete(0, [settings], at: start)
    var now = start
    for expected in [false, false, true] {
      #expect(actions(&runner, now) == [.fetch(settings)])
      #expect(runner.fetchFailed(settings, "sealed", at: now) == expected)
      now = now + .minutes(1)
    }
    #expect(runner.next(at: now) == .fail("sealed"))
  }

  /// A runner whose only template has rendered 50 secrets.
  private func wide() -> (TemplateRunner, [SecretQuery]) {
    let queries = (0..<50).compactMap { SecretQuery(.read, "secret/\($0)") }
    var runner = runner()
    _ = actions(&runner, start)
    runner.incomplete(0, queries, at: start)
    #expect(actions(&runner, start).count == 50)
    for query in queries { runner.fetched(query, .unlimited, at: start) }
    #expect(actions(&runner, start) == [.render(0)])
    runner.rendered(0, queries, hasChanged: true, at: start)
    return (runner, queries)
  }

  @Test(arguments: [(true, 1), (false, 500)])
  func aRoundOfReadsDoesNotRenderForEachSecret(hasChanged: Bool, milliseconds: Int) {
    var (runner, queries) = wide()
    var now = start + .minutes(3)
    var renderings = 0
    func render() {
      guard actions(&runner, now).contains(.render(0)) else { return }
      renderings += 1
      runner.rendered(0, queries, hasChanged: hasChanged, at: now)
    }
    for query in queries {
      now = now + .milliseconds(Int64(milliseconds))
      runner.fetched(query, .unlimited, hasChanged: hasChanged, at: now)
      render()
    }
    #expect(renderings == 1)
    // The later responses are not lost.
    now = now + (hasChanged ? .milliseconds(100) : .minutes(3))
    render()
    #expect(renderings == 2)
  }

  @Test func aSecretEndsWithItsLastTemplate() {
    var runner = runner(2)
    _ = actions(&runner, start)
    for index in 0..<2 { runner.incomplete(index, [database, settings], at: start) }
    #expect(runner.rendered(0, [settings], hasChanged: true, at: start) == [])
    #expect(runner.rendered(1, [settings], hasChanged: true, at: start) == [database])
    #expect(actions(&runner, start) == [.fetch(settings)])
  }

  /// It can make the missing secret unnecessary.
  @Test func theResponseForAnotherTemplateIsUsedAtOnce() {
    var runner = runner(2)
    _ = actions(&runner, start)
    runner.incomplete(0, [settings], at: start)
    _ = actions(&runner, start)
    runner.fetched(settings, .unlimited, at: start)
    runner.incomplete(1, [settings, database], at: start)
    #expect(actions(&runner, start) == [.fetch(database), .render(0), .render(1)])
  }

  @Test func aSinglePassEndsAfterTheCommands() {
    var runner = runner(hasCommand: true) { $0.isSinglePass = true }
    _ = actions(&runner, start)
    runner.rendered(0, [], hasChanged: true, at: start)
    #expect(runner.next(at: start) == .run([0]))
    #expect(runner.next(at: start) == .wait(until: nil))
    runner.commandsFinished(at: start)
    #expect(runner.next(at: start) == .finish)
  }
}

extension SecretQuery {
  fileprivate static var placeholder: SecretQuery { fatalError("the path is not empty") }
}

extension TemplateRunner.Action: Hashable {
  /// Equal actions have equal descriptions.
  public func hash(into hasher: inout Hasher) { hasher.combine("\(self)".utf8.count) }
}
