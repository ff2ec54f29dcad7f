import EngineAPI
import JSONText
import Primitives
import StorageAPI
import Testing

@testable import Backups
@testable import Kernel

struct UnusedTests {
  private let server: TestServer

  init() throws {
    server = try TestServer()
    server.enable("plain", "kv")
    server.enable("secret", "kv", options: #"{"version":"2"}"#)
    #expect(server.node.useRecorder.save())
  }

  private func put(_ names: String...) {
    for name in names { #expect(server.send(.update, "secret/data/\(name)", #"{"data":{"a":1}}"#).status == 200) }
  }

  private func pass(days: Int64) {
    server.node.useRecorder.save()
    server.clock.advance(.hours(24 * days))
  }

  private func report(days: Int64 = 7, path: String = "", token: String? = nil) -> JSONValue {
    let response = server.send(.read, "sys/unused", token: token, query: ["days": .int(days), "path": .string(path)])
    #expect(response.status == 200, "\(response.text)")
    return response.data
  }

  private func unused(days: Int64 = 7, path: String = "", token: String? = nil) -> [String] {
    (report(days: days, path: path, token: token)["objects"]?.arrayValue ?? []).compactMap { $0["path"]?.stringValue }
  }

  private func records() throws -> Int {
    try server.disk.keys(StoragePaths.uses).filter { $0 != StoragePaths.useCounting }.count
  }

  @Test func onlyReadsOfValuesAreUses() throws {
    put("read", "wrapped", "looked-at", "checked", "shop/idle")
    for name in ["read", "idle"] { server.send(.update, "plain/\(name)", #"{"a":1}"#) }
    pass(days: 8)
    server.send(.read, "secret/data/read")
    server.send(.read, "secret/data/wrapped", wrap: .minutes(1))
    server.send(.read, "plain/read")
    server.send(.read, "secret/metadata/looked-at")
    server.send(.read, "secret/subkeys/looked-at")
    server.send(.read, "secret/data/looked-at", token: "wrong")
    server.send(.update, "sys/internal/ui/search", #"{"query":"a","fields":true}"#)
    server.send(.read, "secret/data/checked", headers: ["x-coffer-check": ["true"]])
    let idle = ["plain/idle", "secret/checked", "secret/looked-at", "secret/shop/idle"]
    #expect(unused() == idle)
    #expect(unused() == idle, "the first look is no use")
    #expect(unused(path: "secret//shop") == ["secret/shop/idle"])
    server.send(.read, "secret/data/checked")
    #expect(!unused().contains("secret/checked"))
  }

  @Test func nothingIsUnusedForLongerThanItExistsOrUsesAreCounted() throws {
    put("old")
    pass(days: 7)
    #expect(unused().isEmpty)
    #expect(report()["complete"] == false)
    put("new")
    server.send(.update, "plain/new", #"{"a":1}"#)
    server.send(.update, "auth/token/roles/new", "{}")
    server.send(.read, "secret/data/old")
    pass(days: 7)
    #expect(unused().isEmpty)
    #expect(report()["complete"] == true)
    pass(days: 1)
    #expect(unused() == ["plain/new", "secret/new", "secret/old", "auth/token/roles/new"])
    let row: JSONValue = [
      "path": "secret/old", "kind": "secret", "state": "unused", "last_used": "2027-01-22", "unused_days": 7,
    ]
    #expect(report()["objects"]?.arrayValue?.contains(row) == true)
    #expect(report()["counted_since"] == "2027-01-15T08:00:00Z")
    for days: Int64 in [0, -1, 3651] {
      #expect(server.send(.read, "sys/unused", query: ["days": .int(days)]).status == 400)
    }
  }

  @Test func readsStoreOneChangeADayInBatchesAndNeverWait() throws {
    put("a", "b", "c")
    func readAll() { for name in ["a", "b", "c", "absent"] { server.send(.read, "secret/data/\(name)") } }
    func commits(_ body: () throws -> Void) rethrows -> Int {
      let before = server.disk.commits
      try body()
      return server.disk.commits - before
    }
    func readAndSave() {
      readAll()
      server.node.useRecorder.save()
    }
    #expect(commits(readAll) == 0)
    #expect(commits(readAndSave) == 1)
    #expect(try records() == 3)
    try server.restart()
    #expect(commits(readAndSave) == 0)

    pass(days: 8)
    server.disk.failAfter(commits: 0, with: .full)
    #expect(server.send(.read, "secret/data/a").status == 200)
    #expect(report()["objects"]?.arrayValue?.allSatisfy { $0["state"] == "unknown" } == true)
    #expect(report()["complete"] == false)
    server.disk.failAfter(commits: nil)
    #expect(unused() == ["secret/b", "secret/c"])
  }

  @Test func recordsEndWithTheirObjectsAndCauseNoSnapshot() throws {
    put("a", "b")
    for name in ["a", "b"] { server.send(.read, "secret/data/\(name)") }
    server.send(.update, "plain/again", #"{"a":1}"#)
    pass(days: 8)
    server.send(.delete, "secret/metadata/a")
    server.send(.delete, "plain/again")
    server.send(.update, "plain/again", #"{"a":1}"#)
    #expect(unused() == ["secret/b"])
    #expect(try records() == 2)
    for key in try server.disk.keys(StoragePaths.uses).flatMap({ [$0, "namespaces/Ab12Cd/" + $0] }) {
      #expect(ChangeUrgency([.put(key: key, value: [])]) == .bookkeeping)
      #expect(FollowedData(StorageKey(key)) == nil)
    }
    for mount in ["secret", "plain"] { server.send(.delete, "sys/mounts/\(mount)") }
    #expect(try records() == 0)
  }

  @Test func whatSomethingRefersToIsNotListed() throws {
    put("copy", "declared", "emergency", "free", "held/by/token", "interval", "named", "rotated", "any/pattern")
    server.send(.update, "secret/metadata/copy", #"{"custom_metadata":{"copy_of:a":"secret/x#a"}}"#)
    server.send(.update, "secret/metadata/interval", #"{"custom_metadata":{"rotation_interval":"90d"}}"#)
    server.send(.update, "secret/rotation-journal/rotated", #"{"runner":"r","lock":"none","declaration":"d"}"#)
    for name in ["declared", "free", "live"] { server.send(.update, "auth/token/roles/\(name)", "{}") }
    func reader(_ paths: String...) -> String {
      paths.map { #"path "\#($0)" { capabilities = ["read"] }"# }.joined(separator: "\n")
    }
    try server.policy("declared", reader("secret/data/declared"))
    try server.policy("emergency", reader("secret/data/emergency", "*"))
    try server.policy("live", reader("secret/data/held/*", "secret/+/+/pattern", "secret/data/*", "secret/+/+"))
    try server.policy("nobody", reader("secret/data/free"))
    server.send(
      .update, "sys/config/owners/files",
      #"{"objects":{"sys/policies/acl/declared":"a:1","auth/token/roles/declared":"a:2"},"secrets":["secret/data/named"]}"#
    )
    server.send(.update, "sys/emergency-access/on-call", #"{"policies":["emergency"],"ttl":"700h"}"#)
    #expect(server.send(.update, "auth/token/create/live", #"{"policies":["live"],"ttl":"700h"}"#).status == 200)
    pass(days: 8)
    #expect(unused() == ["secret/free", "auth/token/roles/free"])
    #expect(report()["referenced"] == 10)
    pass(days: 30)
    #expect(
      unused() == [
        "secret/emergency", "secret/free", "secret/any/pattern", "secret/held/by/token", "auth/token/roles/free",
        "auth/token/roles/live",
      ])
  }

  @Test func itShowsOnlyWhatTheCallerMayList() throws {
    put("top", "shop/a", "shop/denied", "shop/hr/a", "blog/a")
    server.send(.update, "auth/token/roles/a", "{}")
    pass(days: 8)
    try server.policy("report", #"path "sys/unused" { capabilities = ["read"] }"#)
    try server.policy(
      "shop",
      """
      path "secret/metadata/shop/*" { capabilities = ["list"] }
      path "secret/data/shop/*" { capabilities = ["read"] }
      path "secret/metadata/shop/denied" { capabilities = ["deny"] }
      path "secret/metadata/shop/hr/*" { capabilities = ["deny"] }
      """)
    let token = try server.token(["report", "shop"])
    #expect(unused(token: token) == ["secret/shop/a"])
    #expect(report(token: token)["examined"] == 1)
    #expect(unused(path: "secret/shop/hr", token: token).isEmpty)
    let outsider = try server.token(["report"])
    #expect(report(token: outsider)["examined"] == 0)
    let withoutRight = try server.token(["shop"])
    #expect(server.send(.read, "sys/unused", token: withoutRight).status == 403)
  }

  @Test func countingBeginsAgainAfterALeaderThatDidNotCount() throws {
    put("a")
    pass(days: 8)
    try server.restart()
    #expect(unused() == ["secret/a"])
    var batch = WriteBatch()
    batch.put(StoragePaths.trustedTime, Array("{}".utf8))
    let state = try #require(server.node.state)
    _ = try state.barrier.commit(batch)
    try server.restart()
    #expect(report()["counted_days"] == 0)
  }

  @Test func countingNeedsAClockThatIsSet() {
    let now = server.clock.now
    var counting = UseCounting()
    counting.advance(to: Timestamp(seconds: 100), restoreID: "", isCounted: true)
    #expect(counting.since == nil)
    counting.advance(to: now + .hours(1000), restoreID: "", isCounted: true)
    counting.advance(to: now, restoreID: "", isCounted: true)
    #expect(counting.since == now)
  }

  @Test func unsavedUsesHaveALimitAndTravelInBatches() {
    var uses = UnsavedUses()
    let long = String(repeating: "a", count: 4000)
    for number in 0..<UnsavedUses.maxBytes / 4000 {
      let object = UnsavedUses.Object(namespace: .root, mountID: ByteKey("m"), name: ByteKey("\(number)\(long)"))
      uses.add(number % 2 == 0 ? .used : .written, to: object, day: 9)
    }
    #expect(uses.loss == 9)
    let batch = uses.batch
    #expect(batch.changes.count == UnsavedUses.batchSize)
    #expect(UnsavedUses(encoded: batch.encoded) == batch)
    #expect(UnsavedUses(encoded: Array("{}".utf8)) == nil)
    while !uses.isEmpty { uses.remove(uses.batch) }
    #expect(uses == UnsavedUses())
  }
}
