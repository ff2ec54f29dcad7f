import EngineAPI
import Primitives
import Testing

@Test func pathsAreCutAtByteOffsets() {
  let path = "é/\u{301}b/a-name-that-is-not-stored-inline"
  #expect([0, 2, 3, 7, 99].map { path.offsetOfSlash(from: $0) } == [2, 2, 6, nil, nil])
  #expect(path.part(to: 3) == "é/")
  #expect(path.part(from: 3, to: 6) == "\u{301}b")
  #expect("a/b".part(from: 2) == "b")
  #expect("a/b".part(from: 4).isEmpty)
  #expect("".part().isEmpty)
}

@Test func operationsEqualOnlyThemselves() {
  #expect(Set(Operation.allCases).count == Operation.allCases.count)
}
