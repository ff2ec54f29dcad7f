import Primitives
import Testing

@testable import EventCommands

struct EventForwardingTests {
  private func time(_ seconds: Int64) -> Timestamp { Timestamp(nanoseconds: 0) + .seconds(seconds) }

  private func event(_ id: String) throws -> Notice {
    let line = #"{"id":"\#(id)","data":{"event_type":"lease/issued","event":{"metadata":{"lease_id":"x","a":"b"}}}}"#
    return try #require(Notice(line: Array(line.utf8)))
  }

  private func outbox(_ ids: [String]) throws -> Outbox {
    var outbox = Outbox(retryTimeout: .seconds(300), random: .seeded(1))
    for id in ids { outbox.add(try event(id), now: time(0)) }
    return outbox
  }

  /// All attempts in these seconds.
  private func run(
    _ outbox: inout Outbox, _ seconds: ClosedRange<Int64>, receiver: (Notice) -> Outbox.Outcome
  ) -> [(second: Int64, notice: Notice)] {
    var attempts: [(Int64, Notice)] = []
    for second in seconds {
      while let notice = outbox.next(now: time(second)) {
        attempts.append((second, notice))
        outbox.finish(notice, receiver(notice), now: time(second))
      }
    }
    return attempts
  }

  @Test func leavesOutTheIDOfALease() throws { #expect(try event("1").metadata == ["a": "b"]) }

  @Test func aPathInACommandIsNoCode() throws {
    let line = #"{"id":"1","data":{"event_type":"snapshot/failed","event":{"metadata":"#
    let metadata = #"{"name":"daily","data_path":"$(x)"}}}}"#
    let notice = try #require(Notice(line: Array((line + metadata).utf8)))
    #expect(notice.message == "The snapshot daily has failed: coffer read '$(x)'")
  }

  @Test func pausesDoubleAndTheOrderStays() throws {
    var outbox = try outbox(["1", "2"])
    let failed = run(&outbox, 0...200) { _ in .failed("busy") }
    #expect(failed.map(\.second) == [0, 1, 3, 7, 15, 31, 63, 123, 183])
    #expect(run(&outbox, 201...250) { _ in .delivered }.map(\.notice.id) == ["1", "2"])
  }

  @Test func obeysRetryAfterButNotAClockThatWasSetBack() throws {
    var outbox = try outbox(["1"])
    #expect(run(&outbox, 0...50) { _ in .failed("busy", retryAfter: .seconds(20)) }.map(\.second) == [0, 20, 40])
    #expect(outbox.next(now: time(-9000))?.id == "1")
  }

  @Test func eventsThatAreGivenUpBecomeOneGap() throws {
    var outbox = try outbox(["1", "2"])
    _ = run(&outbox, 0...400) { _ in .failed("busy") }
    let sent = run(&outbox, 401...500) { _ in .delivered }.map(\.notice)
    #expect(sent.map(\.type) == [Notice.gapType])
    #expect(sent.first?.metadata["lost"] == "2" && sent.first?.metadata["reason"] == "busy")
  }

  @Test func aRefusedGapKeepsItsIDAndHoldsNothingBack() throws {
    var outbox = try outbox(["1", "2"])
    let sent = run(&outbox, 0...1) { $0.id == "2" ? .delivered : .refused("no") }.map(\.notice)
    try #require(sent.count == 4)
    #expect([sent[0].id, sent[1].type, sent[2].id] == ["1", Notice.gapType, "2"] && sent[3] == sent[1])
  }

  @Test func aFullOutboxCountsWhatItDrops() throws {
    var outbox = try outbox([])
    let notice = try event("1")
    for _ in 0..<Outbox.capacity + 3 { outbox.add(notice, now: time(0)) }
    #expect(outbox.waitingEvents == Outbox.capacity)
    #expect(outbox.next(now: time(0))?.metadata["lost"] == "3")
  }

  @Test func aLongInterruptionIsReportedOnceWhileItLastsAndAtItsEnd() {
    var coverage = Coverage()
    let start = coverage.heard(lastEvent: nil, now: time(0))
    #expect(start == Gap(from: nil, until: time(0), reasons: ["the forwarder has started"]))
    // The forwarder lags behind, so the gap begins with this event.
    let none = coverage.heard(lastEvent: time(5), now: time(9))
    #expect(none == nil)
    let gaps = (10...200).compactMap { coverage.failed($0 == 10 ? "sealed" : "refused", now: time($0)) }
    #expect(gaps == [Gap(from: time(5), until: time(70), reasons: ["there is still no subscription: refused"])])
    let end = coverage.heard(lastEvent: nil, now: time(201))
    #expect(end == Gap(from: time(5), until: time(201), reasons: ["the subscription was interrupted: sealed"]))
  }
}
