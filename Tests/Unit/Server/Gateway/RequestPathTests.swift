import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Gateway

struct RequestPathTests {
  /// A simple reference implementation.
  private static func reference(_ path: String) -> String {
    var segments: [String] = []
    var isFolder = false
    for segment in path.split(separator: "/", omittingEmptySubsequences: false).map(String.init) {
      isFolder = segment.isEmpty
      if segment == ".." {
        if !segments.isEmpty { segments.removeLast() }
      } else if segment != "." && !segment.isEmpty {
        segments.append(segment)
      }
    }
    if segments.isEmpty { return "/" }
    return "/" + segments.joined(separator: "/") + (isFolder ? "/" : "")
  }

  @Test func cleansLikeTheReferenceImplementation() {
    let random = RandomSource.seeded(11)
    let parts = ["/", "/", "/", ".", ".", "..", "a", "b.", ".c", "...", "a.b", "v1", "%2e", "é"]
    var cleaned = 0
    for _ in 0..<20_000 {
      var path = random.below(8) == 0 ? "" : "/"
      for _ in 0..<random.below(9) { path += parts[Int(random.below(UInt64(parts.count)))] }
      let expected = Self.reference(path)
      let result = RequestPath.cleaned(path)
      #expect((result ?? path) == expected, "\(path)")
      if result != nil { cleaned += 1 }
      // A clean path is never redirected again, which would be an endless loop.
      #expect(RequestPath.cleaned(expected) == nil, "\(expected)")
    }
    #expect(cleaned > 1000)
    #expect(cleaned < 19_000)
  }

  @Test func uncleanPathsAreRedirectedWithTheirQuery() throws {
    let front = try Front()
    let response = front.send("GET", "/v1/secret//a", query: "x=\"<&")
    #expect(response.status == 307)
    #expect(response.values("location") == ["/v1/secret/a?x=\"<&"])
    #expect(!response.text.contains("\"<"))
    #expect(front.send("GET", "/v1/secret/../sys/health").values("location") == ["/v1/sys/health"])
  }
}

struct DataInPathTests {
  @Test func dataKeepsItsEmptySegments() throws {
    let front = try Front()
    front.send("POST", "/v1/sys/mounts/echo", body: #"{"type":"echo"}"#)
    for (path, data) in [
      ("a/b+c=", "a/b+c="), ("a//b", "a//b"), ("/a//", "/a//"), ("a%2F%2Fb%2B%3D", "a//b+="),
    ] {
      let response = front.send("GET", "/v1/echo/data/" + path, [(name: "x-vault-token", value: "")])
      #expect(response.status == 200 && response.json["data"]?["data"]?.stringValue == data, "\(path)")
    }
    // All other paths are normalised.
    #expect(front.send("GET", "/v1/echo//data/a").status == 307)
  }
}

struct QueryFieldsTests {
  private func read(_ query: String) throws -> JSONObject { try QueryFields.read(query).object }

  @Test func readsStringsAndLists() throws {
    #expect(try read("") == [:])
    #expect(try read("a=1&b=2") == ["a": "1", "b": "2"])
    #expect(try read("a=1&b=2&a=3") == ["a": ["1", "3"], "b": "2"])
    #expect(try read("a&b=&c=x=y&&") == ["a": "", "b": "", "c": "x=y"])
    #expect(try read("a%20b=c+d%2Be") == ["a b": "c d+e"])
    for query in ["a=%", "a=%4", "%zz=1", "a=%ff"] { #expect(throws: EngineError.self) { try read(query) } }
    #expect(try read((0..<1000).map { "a=\($0)" }.joined(separator: "&"))["a"]?.arrayValue?.count == 1000)
    #expect(throws: EngineError.self) { try read((0...1000).map { "a=\($0)" }.joined(separator: "&")) }
  }

  @Test func takeRemovesTheParameter() throws {
    var fields = try QueryFields.read("list=true&after=a&list=false")
    #expect(fields.take("list") == "true")
    #expect(fields.take("list") == nil)
    #expect(fields.object == ["after": "a"])
  }
}
