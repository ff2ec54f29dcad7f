import JSONText
import Primitives
import Protobuf
import Testing

struct ProtobufStructTests {
  private func readBack(_ object: JSONObject) throws -> JSONObject {
    try ProtobufMessage(ProtobufWriter { $0.structure(1, object) }.encoded).structure(1)
  }

  @Test(arguments: [
    #"{"null":null,"zero":0,"empty":"","false":false,"object":{},"list":[]}"#,
    #"{"port":5432,"ratio":-0.25,"hosts":["a",{"b":[true]}]}"#,
  ])
  func anObjectReadsBack(text: String) throws {
    let object = try #require(try JSONParser.parse(text).objectValue)
    #expect(try readBack(object) == object)
  }

  @Test func theDepthHasALimit() {
    let deep = (0..<40).reduce(JSONObject()) { inner, _ in ["a": .object(inner)] }
    #expect(throws: ProtobufError.self) { try readBack(deep) }
  }
}
