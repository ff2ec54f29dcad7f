import MemoryStore
import OneTimePasswords
import Primitives
import SecretMemory
import StorageAPI
import Testing

@testable import LoginMFA

private let start = Timestamp(seconds: 1_700_000_020)
private let enrolment = Enrolment(
  key: OneTimePasswordKey(secret: SecretBytes(copying: Array("12345678901234567890".utf8))))

private struct LogicalMemoryStore: LogicalStore {
  let store = MemoryStore()
  func get(_ key: String) throws(StoreError) -> StoredValue? { try store.get(key) }
  func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    try store.list(prefix, after: after, limit: limit)
  }
  func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex { try store.commit(batch) }
}

private func accepted(_ result: Enrolment.VerificationResult) -> Enrolment? {
  if case .accepted(let next) = result { next } else { nil }
}

struct EnrolmentTests {
  @Test func aCodeIsAcceptedOnceInAnySpelling() throws {
    let code = enrolment.key.password(at: start)
    let used = try #require(accepted(enrolment.verify(code, now: start)))
    let head = code.prefix(3)
    let tail = code.dropFirst(3)
    for spelling in [code, " " + code, code + "  ", "\t\(code)", "\(head) \(tail)", code.map { "\($0) " }.joined()] {
      #expect(accepted(enrolment.verify(spelling, now: start)) == used)
      #expect(used.verify(spelling, now: start) == .used(wait: .seconds(20)))
      #expect(used.verify(spelling, now: start + .seconds(20)) == .used(wait: .seconds(30)))
    }
  }

  @Test(arguments: ["", "0", "\u{0661}23456", "+12345", "1234567", "0x1234", "-00001", "１２３４５６"])
  func invalidCodesAreWrong(_ typed: String) { #expect(enrolment.verify(typed, now: start) == .wrong) }

  @Test func onlyCodesOfAdjacentPeriodsAreAccepted() {
    for (seconds, isGood) in [(-60, false), (-30, true), (0, true), (30, true), (60, false)] as [(Int64, Bool)] {
      let code = enrolment.key.password(at: start + .seconds(seconds))
      #expect((accepted(enrolment.verify(code, now: start)) != nil) == isGood, "\(seconds)")
    }
  }

  @Test func aRecordReadsBack() throws {
    let code = enrolment.key.password(at: start)
    let used = try #require(accepted(enrolment.verify(code, now: start)))
    #expect(Enrolment(bytes: used.bytes) == used)
    #expect(Enrolment(bytes: enrolment.bytes) == enrolment)
    #expect(Enrolment(bytes: Array("{}".utf8)) == nil)
  }

  @Test func concurrentUsesOfACodeSucceedOnce() throws {
    let store = EnrolmentStore(store: LogicalMemoryStore())
    #expect(try store.add(enrolment, entityID: "e", methodID: "m"))
    #expect(try !store.add(enrolment, entityID: "e", methodID: "m"))
    let code = enrolment.key.password(at: start)
    let first = try #require(try store.existing(entityID: "e", methodID: "m"))
    let second = try #require(try store.existing(entityID: "e", methodID: "m"))
    let next = try #require(accepted(first.enrolment.verify(code, now: start)))
    #expect(try store.markUsed([(first, next)]))
    #expect(try !store.markUsed([(second, next)]))
    #expect(try store.existing(entityID: "e", methodID: "m")?.enrolment == next)
  }

  @Test func codesAreMarkedAsUsedAtomically() throws {
    let store = EnrolmentStore(store: LogicalMemoryStore())
    for method in ["m", "n"] { _ = try store.add(enrolment, entityID: "e", methodID: method) }
    let next = try #require(accepted(enrolment.verify(enrolment.key.password(at: start), now: start)))
    let m = try #require(try store.existing(entityID: "e", methodID: "m"))
    let n = try #require(try store.existing(entityID: "e", methodID: "n"))
    #expect(try store.markUsed([(n, next)]))
    #expect(try !store.markUsed([(m, next), (n, next)]))
    #expect(try store.existing(entityID: "e", methodID: "m")?.enrolment == enrolment)
    try store.remove(entityIDs: ["e", "f"], methodIDs: ["m", "n"])
    #expect(try store.existing(entityID: "e", methodID: "m") == nil)
  }
}
