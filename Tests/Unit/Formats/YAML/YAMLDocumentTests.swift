import Testing
import YAML

@Suite struct YAMLDocumentTests {
  @Test func splitsStreamsAtMarkers() {
    let stream = "---\na: 1\n---\r\n\n--- # comment\nb: -----BEGIN KEY-----\n-----BEGIN: c\n---\n"
    let documents = YAMLDocument.all(in: stream)
    #expect(documents.map(\.line) == [1, 3, 5, 8])
    #expect(
      documents.map { String(decoding: $0.text, as: UTF8.self) } == [
        "---\na: 1\n", "---\r\n\n", "--- # comment\nb: -----BEGIN KEY-----\n-----BEGIN: c\n", "---\n",
      ])
  }
}
