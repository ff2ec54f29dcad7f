import JSONText
import Primitives
import ServerMetrics
import Testing

private let start = Timestamp(seconds: 1_767_322_800)

private func values(_ history: MetricHistory, _ name: String, _ time: Timestamp) -> [JSONValue] {
  guard case .array(let list)? = history.json(at: time)[name] else { return [] }
  return list
}

@Test func historyHasOneValueForEachMinute() {
  let metrics = MetricsRegistry()
  let history = metrics.history
  let requests = metrics.summary("vault.core.handle_request")
  history.record(metrics, at: start)
  for _ in 0..<20 { requests.observe(milliseconds: 3) }
  metrics.gauge("vault.expire.num_leases").set(7)
  history.record(metrics, at: start + .seconds(10))
  metrics.gauge("vault.expire.num_leases").set(5)
  history.record(metrics, at: start + .seconds(60))
  let now = start + .seconds(60)
  #expect(values(history, "requests_per_second", now).suffix(3) == [.null, 2, 0])
  #expect(values(history, "milliseconds_per_request", now).suffix(3) == [.null, 3, .null])
  #expect(values(history, "leases", now).suffix(3) == [.null, 7, 5])
  #expect(history.json(at: now)["end"] == "2026-01-02T03:02:00Z")
}

@Test func historyForgetsOldMinutesAndThoseOfAWrongClock() {
  let metrics = MetricsRegistry()
  let history = metrics.history
  metrics.gauge("vault.expire.num_leases").set(1)
  history.record(metrics, at: start + .seconds(90 * 60))
  history.record(metrics, at: start)
  #expect(values(history, "leases", start + .seconds(90 * 60)).allSatisfy { $0 == .null })
  history.record(metrics, at: start + .seconds(59 * 60))
  let kept = values(history, "leases", start + .seconds(59 * 60))
  #expect(kept.count == 60 && kept.first == 1 && kept.last == 1)
}
