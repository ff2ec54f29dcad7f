import Primitives
import Testing

@Suite struct ParsedURLTests {
  @Test(arguments: [
    ("https://u:p@q@h:1/a/b?c=/?#d?", "https|u:p@q|h:1|/a/b|c=/?|d?"), ("HTTP://h#@x", "HTTP|-|h||-|@x"),
    ("urn:shop:1", "urn|-||shop:1|-|-"), ("/a:b?", "|-||/a:b||-"), ("//h", "|-|h||-|-"), ("", "|-|||-|-"),
    ("unix:///s", "unix|-||/s|-|-"), ("a://h/\u{301}?\u{301}", "a|-|h|/\u{301}|\u{301}|-"),
  ])
  func parts(_ text: String, _ expected: String) {
    let url = ParsedURL(text)
    let parts: [String?] = [url.scheme, url.userInfo, url.hostAndPort, url.path, url.query, url.fragment]
    #expect(parts.map { $0 ?? "-" }.joined(separator: "|") == expected)
  }

  @Test(arguments: [
    ("h", "h|-"), ("h:", "h|"), ("[::1]:8", "::1|8"), ("[::1]", "::1|-"), ("::1", ""), ("[::1", ""), ("[::1]8", ""),
  ])
  func hostAndPort(_ text: String, _ expected: String) {
    let parts = HostAndPort(text).map { "\($0.host)|\($0.port ?? "-")" } ?? ""
    #expect(parts == expected)
  }
}
