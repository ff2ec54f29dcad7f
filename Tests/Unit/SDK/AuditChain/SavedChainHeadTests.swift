import AuditAPI
import AuditChain
import JSONText
import Testing

private func head(_ sequence: Int64, id: String = "a", hash: String? = nil) -> AuditChainHead {
  AuditChainHead(id: id, sequence: sequence, hash: hash ?? "hash\(sequence)")
}

private func resumed(
  tail: AuditChainHead?, isEmpty: Bool = false, saved: AuditChainHead?, isFinal: Bool = false
) -> AuditChainHead? {
  SavedChainHead.resumption(
    tail: tail, isEmpty: isEmpty, saved: saved.map { SavedChainHead(head: $0, isFinal: isFinal) })
}

@Test func continuesAfterTheTailWithoutASavedHead() {
  #expect(resumed(tail: nil, isEmpty: true, saved: nil) == nil)
  #expect(resumed(tail: head(7), saved: nil) == head(7))
}

/// After a crash, the log contains at least the saved entry.
@Test func tailMayBeAheadAfterACrash() {
  #expect(resumed(tail: head(9), saved: head(5)) == head(9))
  #expect(resumed(tail: head(5), saved: head(5)) == head(5))
  #expect(resumed(tail: head(4), saved: head(5)) == head(5))
  #expect(resumed(tail: head(5, hash: "other"), saved: head(5)) == head(5))
  #expect(resumed(tail: head(9, id: "b"), saved: head(5)) == head(5))
  #expect(resumed(tail: nil, saved: head(5)) == head(5))
  // The log was rotated, so its last entry is unknown.
  #expect(resumed(tail: nil, isEmpty: true, saved: head(5)) == nil)
}

/// After a proper stop, the log ends with the saved entry, or it was rotated.
@Test func savedHeadDecidesAfterAStop() {
  #expect(resumed(tail: head(5), saved: head(5), isFinal: true) == head(5))
  #expect(resumed(tail: nil, isEmpty: true, saved: head(5), isFinal: true) == head(5))
  #expect(resumed(tail: head(4), saved: head(5), isFinal: true) == head(5))
  #expect(resumed(tail: head(6), saved: head(5), isFinal: true) == head(5))
}

@Test func encodesAndDecodes() {
  let saved = SavedChainHead(head: head(12), isFinal: true)
  #expect(SavedChainHead(saved.json.bytes) == saved)
  #expect(SavedChainHead(Array("{}".utf8)) == nil)
  #expect(SavedChainHead(Array("no".utf8)) == nil)
}
