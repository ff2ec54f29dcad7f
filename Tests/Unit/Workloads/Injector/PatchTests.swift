import JSONText
import Primitives
import Testing

@testable import Injector

@Suite struct PatchTests {
  private func apply(_ patch: String, to document: String) throws -> JSONValue {
    try JSONPatch(patch).applied(to: try value(document))
  }

  @Test func appliesAllOperations() throws {
    for (patch, document, result) in [
      (#"[{"op":"add","path":"/a/1","value":3}]"#, #"{"a":[1,2]}"#, #"{"a":[1,3,2]}"#),
      (#"[{"op":"add","path":"/a/-","value":3}]"#, #"{"a":[1,2]}"#, #"{"a":[1,2,3]}"#),
      (#"[{"op":"add","path":"","value":3}]"#, "{}", "3"),
      (#"[{"op":"remove","path":"/a~1b/0"}]"#, #"{"a/b":[1,2]}"#, #"{"a/b":[2]}"#),
      (#"[{"op":"replace","path":"/m~0n","value":null}]"#, #"{"m~n":1}"#, #"{"m~n":null}"#),
      (#"[{"op":"move","from":"/a","path":"/b"}]"#, #"{"a":1}"#, #"{"b":1}"#),
      (#"[{"op":"copy","from":"/a","path":"/b/x"}]"#, #"{"a":1,"b":{}}"#, #"{"a":1,"b":{"x":1}}"#),
      (#"[{"op":"test","path":"/a","value":{"x":1,"y":2}}]"#, #"{"a":{"y":2,"x":1}}"#, #"{"a":{"y":2,"x":1}}"#),
    ] {
      #expect(try apply(patch, to: document) == (try value(result)))
    }
  }

  @Test func refusesWhatDoesNotApply() throws {
    for patch in [
      "{}", "[1]", #"[{"op":"add","path":"/a"}]"#, #"[{"op":"remove","path":"/b"}]"#, #"[{"op":"remove","path":""}]"#,
      #"[{"op":"replace","path":"/b","value":1}]"#, #"[{"op":"add","path":"/a/4","value":1}]"#,
      #"[{"op":"add","path":"/a/-1","value":1}]"#, #"[{"op":"add","path":"/a/01","value":1}]"#,
      #"[{"op":"add","path":"a","value":1}]"#, #"[{"op":"move","from":"/a","path":"/a/0"}]"#,
      #"[{"op":"test","path":"/a","value":1}]"#, #"[{"op":"copy","path":"/a"}]"#, #"[{"op":"grow","path":"/a"}]"#,
    ] {
      #expect(throws: JSONPatch.Failure.self) { try apply(patch, to: #"{"a":[1,2]}"#) }
    }
  }

  @Test func limitsCopiesOfCopies() throws {
    let copies = (0..<60).map { #"{"op":"copy","from":"","path":"/x\#($0)"}"# }
    #expect(throws: JSONPatch.Failure.self) { try apply("[\(copies.joined(separator: ","))]", to: "{}") }
    let nested = (0..<900).map { _ in #"{"op":"copy","from":"","path":"/x"}"# }
    #expect(throws: JSONPatch.Failure.self) { try apply("[\(nested.joined(separator: ","))]", to: "{}") }
  }

  @Test func differencesLeadToTheNewValue() throws {
    let random = RandomSource.seeded(7)
    for _ in 0..<500 {
      let (old, new) = (Self.anyValue(random, 4), Self.anyValue(random, 4))
      let patch = try JSONPatch(.array(JSONDifference(from: old, to: new).operations))
      #expect(try patch.applied(to: old) == new)
    }
  }

  private static func anyValue(_ random: RandomSource, _ depth: Int) -> JSONValue {
    let names = ["a", "b/c", "d~e", "name", ""]
    let size = Int(random.below(4))
    switch random.below(depth == 0 ? 2 : 6) {
    case 0: return .int(random.below(3))
    case 1: return .string(names[Int(random.below(5))])
    case 2, 3: return .array((0..<size).map { _ in anyValue(random, depth - 1) })
    default:
      return .object(JSONObject((0..<size).map { _ in (names[Int(random.below(5))], anyValue(random, depth - 1)) }))
    }
  }
}
