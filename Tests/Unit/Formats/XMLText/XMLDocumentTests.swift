import Primitives
import Testing

@testable import XMLText

@Suite struct XMLDocumentTests {
  private let list = """
    <?xml version="1.0"?><ListBucketResult xmlns="x"><Name>b</Name><Key>no</Key>
    <Contents><Key>a &lt;&#38;&#x41;</Key><Owner><ID>1</ID></Owner></Contents>
    <Contents><Key>b</Key><Empty/></Contents></ListBucketResult>
    """

  @Test func readsTextsOfElements() {
    let xml = XMLDocument(Array(list.utf8))
    #expect(xml.texts("Key", in: "Contents") == ["a <&A", "b"])
    #expect(xml.texts("Key").count == 3)
    #expect(xml.text("Name") == "b")
    #expect(xml.text("Owner") == nil)
    #expect(xml.text("Absent") == nil)
  }

  @Test func onlyXMLHasElements() {
    for start in ["\u{FEFF}", "\r\n "] { #expect(XMLDocument(Array((start + list).utf8)).text("Name") == "b") }
    #expect(XMLDocument(Array(#"{"Path":"/<Name>b</Name>/"}"#.utf8)).text("Name") == nil)
  }

  @Test func readsAllFormsOfText() {
    let xml = XMLDocument(Array("<r><!-- <a>no</a> --><a b='>'>x<![CDATA[<y>]]></a><a></a><a/></r>".utf8))
    #expect(xml.texts("a") == ["x<y>", ""])
    #expect(xml.elements("r").first?.text(at: "a") == "x<y>")
  }

  @Test(arguments: [
    "<!DOCTYPE a><a>x</a>", "<!DOCTYPE a [<!ENTITY e 'x'>]><a>&e;</a>", "<a>&e;</a>", "<r><a>x</a>", "<a>x</b>",
    String(repeating: "<a>", count: 17) + String(repeating: "</a>", count: 17),
  ])
  func refuses(_ text: String) {
    let xml = XMLDocument(Array(text.utf8))
    #expect(xml.isMalformed && xml.texts("a").isEmpty)
  }

  /// Damaged text must neither trap nor take long.
  @Test func survivesAnyInput() {
    let random = RandomSource.seeded(11)
    for _ in 0..<2000 {
      var bytes = Array(list.utf8)
      for _ in 0..<4 {
        let at = Int(random.bytes(1)[0]) * bytes.count / 256
        bytes.replaceSubrange(at..<min(bytes.count, at + Int(random.bytes(1)[0]) % 8), with: random.bytes(2))
      }
      #expect(XMLDocument(bytes).texts("Key").count <= 4)
    }
    #expect(XMLDocument(Array(String(repeating: "<a>", count: 100_000).utf8)).texts("a").isEmpty)
  }
}
