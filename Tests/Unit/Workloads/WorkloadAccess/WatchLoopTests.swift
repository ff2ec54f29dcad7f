import Primitives
import Testing
import WorkloadAccess

@Suite struct WatchLoopTests {
  /// A server whose streams end at once, as the test has scripted. They run on the test's thread.
  private final class Server: WatchedServer {
    struct Script {
      var end = WatchRetry.End.interrupted
      /// How many of the next streams start before they end.
      var starts = 0
      var hasLimitedUses = false
      var mayLookUp = true
      var token = WatchLogin.State.current
      var now = Timestamp(seconds: 0)
      var streams: [[String]] = []
      var verifications = 0
      var events: [(second: Int64, event: WatchLoop.Event)] = []
    }

    let namespace = ""
    let reportInterval = TimeSpan.seconds(10)
    let script = Locked(Script())

    func login() -> WatchLogin? {
      let current = script.withLock { $0 }
      return WatchLogin(
        id: "token", hasLimitedUses: current.hasLimitedUses, mayLookUp: current.mayLookUp,
        receive: { [script] watch, report in
          script.withLock { $0.streams.append(watch.query.filter { $0.name == "path" }.map(\.value)) }
          guard current.starts > 0 else { return current.end }
          script.withLock { $0.starts -= 1 }
          report(.started)
          return .interrupted
        }, verify: { [script] in script.withLock { $0.verifications += 1 } }, state: { current.token })
    }

    func identify() -> WatchFallback.Server { .coffer }

    func loop(_ fallback: WatchFallback = WatchFallback()) -> WatchLoop {
      let inline: BackgroundWork.Start = { work in
        work()
        return true
      }
      let loop = WatchLoop(
        self, fallback: fallback, clock: WallClock { [script] in script.withLock { $0.now } }, random: .seeded(1),
        background: BackgroundWork(startTask: inline, startStream: inline)
      ) { [script] event in script.withLock { $0.events.append(($0.now.seconds, event)) } }
      loop.follow(["kv/data/a"])
      return loop
    }

    /// Calls the loop whenever it asks for that.
    func run(_ loop: WatchLoop, for span: TimeSpan) {
      let end = script.withLock { $0.now } + span
      while let next = loop.performDue(), next <= end { script.withLock { $0.now = max($0.now, next) } }
      script.withLock { $0.now = end }
    }

    func seconds(of event: WatchLoop.Event) -> [Int64] {
      script.withLock { $0.events.filter { $0.event == event }.map(\.second) }
    }
  }

  private let server = Server()
  private var script: Server.Script { server.script.withLock { $0 } }

  @Test(arguments: [WatchRetry.End.interrupted, .forbidden, .declined])
  func onlyARefusalIsFollowedByALongPause(end: WatchRetry.End) {
    server.script.withLock { $0.end = end }
    server.run(server.loop(), for: .seconds(5))
    #expect((script.streams.count > 1) == (end == .interrupted))
    #expect(script.verifications == (end == .forbidden ? 1 : 0))
  }

  /// Its lookup would be refused, too, and each new login would replace all leases.
  @Test(arguments: [0, 1])
  func aTokenWithoutTheDefaultPolicyIsCheckedOnlyAfterItHadAStream(streams: Int) {
    server.script.withLock {
      $0.end = .forbidden
      $0.mayLookUp = false
      $0.starts = streams
    }
    server.run(server.loop(), for: .seconds(5))
    #expect(script.verifications == streams)
  }

  @Test func itPollsUntilAStreamStarts() {
    let loop = server.loop()
    server.run(loop, for: .seconds(70))
    #expect(server.seconds(of: .notice(.poll)) == [13, 63])
    #expect(server.seconds(of: .warnOfPolling) == [13])
    #expect(loop.isPolling)
    server.script.withLock { $0.starts = 1 }
    server.run(loop, for: .seconds(4))
    #expect(server.seconds(of: .notice(.started)).count == 1)
    #expect(!loop.isPolling)
  }

  @Test func aShortIntervalBeginsWithoutTheUsualGrace() {
    server.run(server.loop(WatchFallback(every: .seconds(3))), for: .seconds(10))
    #expect(server.seconds(of: .notice(.poll)) == [3, 6, 9])
  }

  @Test func aTokenWithAUseLimitNeitherWatchesNorPolls() {
    server.script.withLock { $0.hasLimitedUses = true }
    server.run(server.loop(), for: .minutes(30))
    #expect(script.streams.isEmpty)
    #expect(server.seconds(of: .notice(.poll)).isEmpty)
  }

  @Test func aLostLoginMakesAllPathsOutdated() {
    server.script.withLock { $0.token = .lost }
    _ = server.loop().performDue()
    #expect(server.seconds(of: .notice(.changed(paths: ["kv/data/a"]))) == [0])
  }

  @Test func otherPathsEndThePauseAndNoPathsEndTheLoop() {
    server.script.withLock { $0.end = .declined }
    let loop = server.loop()
    server.run(loop, for: .seconds(1))
    loop.follow(["kv/data/a", "kv/data/b"])
    server.run(loop, for: .seconds(1))
    loop.stop()
    server.run(loop, for: .minutes(30))
    #expect(script.streams == [["kv/data/a"], ["kv/data/a", "kv/data/b"]])
    #expect(server.seconds(of: .notice(.poll)).isEmpty)
  }
}
