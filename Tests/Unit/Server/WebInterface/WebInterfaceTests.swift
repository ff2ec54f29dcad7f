import Archive
import CheckoutFixture
import Glibc
import Primitives
import Testing

@testable import WebInterface

struct WebInterfaceTests {
  private let interface = WebInterface(files: [
    "index.html": Array("<script src=\"/ui/-/{{build}}/app.js\">".utf8),
    "app.js": Array("\"use strict\"".utf8),
    "app.css": Array(String(repeating: "a { color: red }\n", count: 200).utf8),
  ])

  private func get(_ path: String, tag: String? = nil, gzip: Bool = false) -> WebResponse {
    interface.response(path: path, knownTag: tag, acceptsGzip: gzip)
  }
  private func header(_ name: String, _ response: WebResponse) -> String? {
    response.headers.first { $0.name == name }?.value
  }

  @Test func filesAreCachedForGood() {
    let response = get("/ui/-/\(interface.build)/app.js")
    #expect(response.status == 200)
    #expect(response.contentType == "text/javascript; charset=utf-8")
    #expect(header("Cache-Control", response)?.contains("immutable") == true)
    #expect(get("/ui/-/older/app.js").status == 404)
    #expect(get("/ui/-/\(interface.build)/index.html").status == 404)
    #expect(get("/ui/-/\(interface.build)/../app.js").status == 404)
  }

  @Test func everyOtherAddressIsThePage() {
    for path in ["/ui/", "/ui/secrets/secret/a/b", "/ui/vault/auth/oidc/oidc/callback"] {
      let response = get(path)
      #expect(response.status == 200)
      #expect(String(decoding: response.body, as: UTF8.self).contains("/ui/-/\(interface.build)/app.js"))
      #expect(header("Content-Security-Policy", response)?.contains("script-src 'self'") == true)
    }
    #expect(get("/ui/", tag: "W/\"\(interface.build)\"").status == 304)
    #expect(get("/ui/", tag: "\"older\"").status == 200)
  }

  @Test func compressesLargeFiles() {
    let path = "/ui/-/\(interface.build)/app.css"
    let plain = get(path)
    let packed = get(path, gzip: true)
    #expect(header("Content-Encoding", plain) == nil)
    #expect(header("Content-Encoding", packed) == "gzip")
    #expect(packed.body.count < plain.body.count / 10)
    #expect(Gzip.unpack(packed.body, limit: 1 << 20) == plain.body)
    #expect(header("Content-Encoding", get("/ui/-/\(interface.build)/app.js", gzip: true)) == nil)
  }

  @Test func leavesOutLinesThatAreOnlyComments() {
    let code = "/** @type {A} */ (a).go('http://b/**/'); /** c */\n"
    #expect(Bundler.withoutCommentLines(Array("// a\n  /** b */\n/**\n * c\n */\n\(code)".utf8)) == code)
  }

  @Test func embedsEveryFile() throws {
    let root = Checkout.path("Web/")
    var found: StringSet = []
    func walk(_ below: String) {
      guard let directory = opendir(root + below) else { return }
      defer { closedir(directory) }
      while let entry = readdir(directory) {
        let name = withUnsafeBytes(of: entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
        guard !name.hasPrefix("."), !["README.md", "package.json"].contains(below + name) else { continue }
        if Int32(entry.pointee.d_type) == Int32(DT_DIR) { walk(below + name + "/") } else { found.insert(below + name) }
      }
    }
    walk("")
    let embedded = EmbeddedFiles.read()
    #expect(found.contains("index.html"))
    #expect(embedded.keys.sorted() == found.sorted(), "the list in Sources/CLibraries/CWebInterface/Files.S differs")
    let size = try Bundler.bundle(embedded).values.reduce(0) { total, bytes in
      let writer = GzipWriter()
      return total + writer.write(bytes).count + writer.finish().count
    }
    // This covers every page, and most of them load on demand. So it grows with the number of pages.
    #expect(size <= 450 << 10, "the web interface has at most 450 KiB when it is compressed")
  }
}
