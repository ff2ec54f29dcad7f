import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import KubernetesClient

struct WatchTests {
  /// What a watch reported, as short texts.
  private final class Report: Sendable {
    private let lines = Locked<[String]>([])
    var all: [String] { lines.withLock { $0 } }
    func add(_ line: String) { lines.withLock { $0.append(line) } }
    func add(_ event: WatchEvent) {
      switch event {
      case .replaced(let objects): add("replaced " + objects.map(\.name.name).joined(separator: ","))
      case .changed(let object): add("changed \(object.name.name)")
      case .deleted(let object): add("deleted \(object.name.name)")
      }
    }
  }

  private let url = server + "/api/v1/secrets?"

  /// Runs a watch until the script is over, and returns what it reported.
  private func run(_ script: [OutboundResponse], scope: WatchScope = WatchScope(.secret)) -> (
    [String], [OutboundRequest]
  ) {
    let rest = Locked(script)
    let report = Report()
    let watch = Locked<WatchRunner?>(nil)
    let http = ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in
      let next = rest.withLock { $0.isEmpty ? nil : $0.removeFirst() }
      if let next { return next }
      watch.withLock { $0 }?.stop()
      throw HTTPClientError(.unreachable, "the script is over")
    }
    let runner = WatchRunner(
      APIServerClient(http), scope, random: .seeded(1), pause: { _ in }, failed: { report.add("failed \($0.status)") },
      receive: { report.add($0) })
    watch.withLock { $0 = runner }
    runner.run()
    watch.withLock { $0 = nil }
    return (report.all, http.requests)
  }

  private func event(_ type: String, _ name: String, _ version: Int) -> String {
    #"{"type":"\#(type)","object":{"metadata":{"name":"\#(name)","resourceVersion":"\#(version)"}}}"# + "\n"
  }

  private let list = OutboundResponse.json(
    #"{"metadata":{"resourceVersion":"5"},"items":[{"metadata":{"name":"a"}},{"metadata":{"name":"b"}}]}"#)

  @Test func reportsAllObjectsAndThenChanges() {
    let changes =
      event("ADDED", "c", 6) + event("BOOKMARK", "", 8) + event("DELETED", "a", 9) + event("MODIFIED", "b", 10)
    let (report, requests) = run([list, .json(changes), .json(event("MODIFIED", "b", 11))])
    #expect(report == ["replaced a,b", "changed c", "deleted a", "changed b", "changed b"])
    #expect(requests[1].url.contains("resourceVersion=5"))
    #expect(requests[2].url.contains("resourceVersion=10"))
    #expect(requests[3].url.contains("resourceVersion=11"))
    #expect(requests[1].limits.idle == .minutes(3))
  }

  @Test func beginsAgainWhenItsVersionHasExpired() {
    let gone = #"{"type":"ERROR","object":{"kind":"Status","code":410,"reason":"Expired","message":"too old"}}"# + "\n"
    let (report, requests) = run([list, .json(gone), list, .status(410, "Gone"), list])
    #expect(report == ["replaced a,b", "replaced a,b", "replaced a,b"])
    #expect(requests.map { $0.url.contains("watch=true") } == [false, true, false, true, false, true])
  }

  @Test func reportsFailuresAndGoesOn() {
    let (report, _) = run([.status(403, "Forbidden"), list, .status(500, "InternalError"), .json("no event\n"), list])
    #expect(report == ["failed 403", "replaced a,b", "failed 500", "failed 400", "replaced a,b"])
  }

  @Test func asksForMetadataOnly() {
    let scope = WatchScope(.secret, namespace: "shop", selector: "a=b", onlyMetadata: true)
    let (_, requests) = run([list], scope: scope)
    #expect(requests[0][header: "Accept"] == "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1")
    #expect(requests[1][header: "Accept"] == "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1")
    #expect(requests[1].url.hasPrefix(server + "/api/v1/namespaces/shop/secrets?labelSelector=a%3Db&watch=true"))
  }

  @Test func readsLinesThatComeInPieces() {
    let text = Array((event("ADDED", "ä", 1) + "\n" + event("DELETED", "b", 2)).utf8)
    for size in 1...text.count {
      var stream = WatchLines(WatchScope(.secret))
      let report = Report()
      var at = 0
      while at < text.count {
        _ = stream.read(text[at..<min(at + size, text.count)]) { item in
          if case .event(let event, _) = item { report.add(event) }
          return true
        }
        at += size
      }
      #expect(report.all == ["changed ä", "deleted b"])
    }
  }

  @Test func noInputStopsTheProcess() {
    let random = RandomSource.seeded(7)
    let text = Array((event("ADDED", "a", 1) + event("ERROR", "b", 2)).utf8)
    var items = 0
    for _ in 0..<2000 {
      var changed = text
      for _ in 0..<3 { changed[Int(random.below(UInt64(text.count)))] = UInt8(random.below(256)) }
      var stream = WatchLines(WatchScope(.secret))
      _ = stream.read(changed[...]) { _ in
        items += 1
        return true
      }
    }
    #expect(items > 2000)
  }

  @Test func reportsNothingAfterItWasStopped() {
    let report = Report()
    let watch = Locked<WatchRunner?>(nil)
    let response = list
    let http = ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in response }
    let runner = WatchRunner(
      APIServerClient(http), WatchScope(.secret), pause: { _ in }, failed: { _ in report.add("failed") },
      receive: {
        report.add($0)
        watch.withLock { $0 }?.stop()
      })
    watch.withLock { $0 = runner }
    runner.run()
    watch.withLock { $0 = nil }
    #expect(report.all == ["replaced a,b"])
  }
}
