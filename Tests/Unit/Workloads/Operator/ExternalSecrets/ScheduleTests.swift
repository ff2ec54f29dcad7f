import JSONText
import KubernetesClient
import Primitives
import Testing

@testable import ExternalSecrets

@Suite struct ScheduleTests {
  static func time(_ text: String) -> Timestamp { Timestamp(rfc3339: text) ?? Timestamp(nanoseconds: 0) }

  @Test(arguments: ["", "* * * *", "0 0 30 2 *", "TZ=Europe/Berlin 0 0 * * *"])
  func refusesWrongSchedules(_ text: String) {
    #expect(throws: SyncFailure.self) { try Self.windows("allow", (text, "2h")) }
  }

  static func windows(_ kind: String, _ windows: (String, String)...) throws -> SyncWindows {
    try SyncWindows([
      "kind": .string(kind),
      "windows": .array(windows.map { ["schedule": .string($0.0), "duration": .string($0.1)] }),
    ])
  }

  @Test func windowsAllowOrDeny() throws {
    let nights = try Self.windows("allow", ("0 22 * * *", "2h"))
    #expect(nights.permit(Self.time("2026-01-01T22:00:00Z")))
    #expect(nights.permit(Self.time("2026-01-01T23:59:59Z")))
    #expect(!nights.permit(Self.time("2026-01-02T00:00:00Z")))
    #expect(nights.next(from: Self.time("2026-01-02T00:00:00Z")) == Self.time("2026-01-02T22:00:00Z"))
    let days = try Self.windows("deny", ("0 8 * * *", "4h"), ("0 11 * * *", "3h"))
    #expect(!days.permit(Self.time("2026-01-01T13:00:00Z")))
    #expect(days.next(from: Self.time("2026-01-01T09:00:00Z")) == Self.time("2026-01-01T14:00:00Z"))
    #expect(days.next(from: Self.time("2026-01-01T07:00:00Z")) == Self.time("2026-01-01T07:00:00Z"))
    #expect(throws: SyncFailure.self) { try Self.windows("allow", ("0 8 * * *", "-4h")) }
  }

  @Test func manyShortWindowsEnd() throws {
    let workdays = try Self.windows("deny", ("* * * * 1-5", "1m"))
    var time = Self.time("2026-01-05T00:00:00Z")
    for _ in 0..<20 { time = try #require(workdays.next(from: time)) }
    #expect(time == Self.time("2026-01-10T00:00:00Z"))
  }

  static func resource(_ spec: JSONObject) throws -> ExternalSecret {
    var object = KubernetesObject(.externalSecret, ObjectName(namespace: "shop", name: "web"))
    var spec = spec
    if spec["dataFrom"] == nil { spec["dataFrom"] = [["extract": ["key": "web"]]] }
    object["spec"] = .object(spec)
    return try ExternalSecret(object)
  }

  struct Refresh: Sendable {
    var spec = "{}"
    var minutesAgo: Int64 = 90
    var isUnchanged = true
    var isIntact = true
    var expected: RefreshDecision
  }

  static let generator =
    #"{"dataFrom": [{"sourceRef": {"generatorRef": {"kind": "VaultDynamicSecret", "name": "a"}}}]}"#
  static let nights = #"{"syncWindows": {"kind": "allow", "windows": [{"schedule": "0 22 * * *", "duration": "1h"}]}}"#

  @Test(arguments: [
    Refresh(minutesAgo: 1, expected: .refresh),
    Refresh(spec: generator, minutesAgo: 30, expected: .wait(.minutes(30))),
    Refresh(spec: generator, minutesAgo: 60, expected: .refresh),
    Refresh(spec: generator, minutesAgo: 30, isUnchanged: false, expected: .refresh),
    Refresh(spec: generator, minutesAgo: 30, isIntact: false, expected: .refresh),
    Refresh(spec: generator, minutesAgo: -30, expected: .wait(.minutes(60))),
    Refresh(spec: #"{"refreshInterval": "0"}"#, isUnchanged: false, expected: .wait(nil)),
    Refresh(spec: #"{"refreshInterval": "0"}"#, isIntact: false, expected: .refresh),
    Refresh(spec: #"{"refreshPolicy": "CreatedOnce"}"#, isUnchanged: false, expected: .wait(nil)),
    Refresh(spec: #"{"refreshPolicy": "CreatedOnce"}"#, isIntact: false, expected: .refresh),
    Refresh(spec: #"{"refreshPolicy": "OnChange"}"#, expected: .wait(nil)),
    Refresh(spec: #"{"refreshPolicy": "OnChange"}"#, isUnchanged: false, expected: .refresh),
    Refresh(spec: nights, expected: .wait(.hours(12))),
    Refresh(spec: nights, isUnchanged: false, expected: .refresh),
  ])
  func refreshes(_ test: Refresh) throws {
    let now = Self.time("2026-01-01T10:00:00Z")
    let state = RefreshDecision.State(
      lastRefresh: now - .minutes(test.minutesAgo), isUnchanged: test.isUnchanged, isSecretIntact: test.isIntact)
    #expect(RefreshDecision.decide(try Self.resource(parsed(test.spec)), state, now: now) == test.expected)
  }

  @Test func firstRefresh() throws {
    let state = RefreshDecision.State(lastRefresh: nil, isUnchanged: false, isSecretIntact: true)
    #expect(
      RefreshDecision.decide(try Self.resource(["refreshPolicy": "CreatedOnce"]), state, now: Self.time("")) == .refresh
    )
  }
}
