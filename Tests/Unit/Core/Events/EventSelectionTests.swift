import Primitives
import Testing

@testable import Events

struct EventSelectionTests {
  @Test func selectsByTypeAndPath() throws {
    func matches(_ type: String, _ paths: [String] = []) throws -> Bool {
      try EventSelection(type: type, paths: paths).mayMatch(.sample())
    }
    for type in ["*", "kv*", "kv-v2/data-*", "kv-v2/data-write", "*-write"] { #expect(try matches(type), "\(type)") }
    for type in ["kv", "kv-v1/*", "data-write", "KV*"] { #expect(try !matches(type), "\(type)") }
    #expect(try matches("*", ["other", "kvv2/data/shop"]))
    #expect(try matches("*", ["kvv2/data/*"]))
    #expect(try !matches("*", ["kvv2/data/sho", "kvv2/data/shop/*", "kvv2/data"]))
  }

  @Test func distinguishesNamedPathsFromPatterns() throws {
    let selection = try EventSelection(type: "*", paths: ["kvv2/data/a", "kvv2/data/*"])
    #expect(selection.names("kvv2/data/a"))
    #expect(!selection.names("kvv2/data/b"))
    #expect(selection.namedPaths.map(\.path) == ["kvv2/data/a", "kvv2/data/"])
    #expect(selection.namedPaths.map(\.isPattern) == [false, true])
  }

  @Test func refusesInvalidRequests() {
    #expect(throws: EventSelection.Invalid.self) { try EventSelection(type: String(repeating: "*", count: 300)) }
    #expect(throws: EventSelection.Invalid.self) { try EventSelection(type: "*", paths: [""]) }
    #expect(throws: EventSelection.Invalid.self) {
      try EventSelection(type: "*", paths: Array(repeating: "a", count: 1001))
    }
    #expect(throws: EventSelection.Invalid.self) { try EventSelection(type: "*", filter: "operation") }
  }
}
