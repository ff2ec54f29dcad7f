internal import Cryptography
internal import Primitives

/// The pages at `/ui/`. The same files always have the same addresses, so browsers keep them for good.
package struct WebInterface: Sendable {
  package static let embedded: WebInterface = {
    let sources = EmbeddedFiles.read()
    // The sources work as they are, only more slowly. A test makes sure that they can be bundled.
    return WebInterface(files: (try? Bundler.bundle(sources)) ?? sources)
  }()

  /// Changes with every change of a file. It is a part of the files' addresses.
  package let build: String
  private let files: StringMap<WebFile>
  private let page: WebFile

  init(files: StringMap<[UInt8]>) {
    var content: [UInt8] = []
    for name in files.keys.sorted() { content += [Array(name.utf8), [0], files[name] ?? [], [0]].flatMap { $0 } }
    build = String(Hex.encode(HashFunction.sha256.digest(of: content)).prefix(16))
    var served: StringMap<WebFile> = [:]
    for (name, bytes) in files where name != "index.html" { served[name] = WebFile(name: name, bytes) }
    self.files = served
    let text = String(decoding: files["index.html"] ?? [], as: UTF8.self).replacing("{{build}}", with: build)
    page = WebFile(name: "index.html", Array(text.utf8))
  }

  private static let filePrefix = "/ui/-/"

  /// The response to a request for an address that begins with `/ui/`.
  package func response(path: String, knownTag: String?, acceptsGzip: Bool) -> WebResponse {
    if path.hasPrefix(Self.filePrefix) {
      let prefix = Self.filePrefix + build + "/"
      guard path.hasPrefix(prefix), let file = files[String(path.dropFirst(prefix.count))] else {
        // Another build, for example after an update. The open page then offers to load itself again.
        return WebResponse(status: 404, headers: Self.common, body: [])
      }
      return file.response(
        headers: Self.common + [("Cache-Control", "public, max-age=31536000, immutable")], acceptsGzip: acceptsGzip)
    }
    let headers = Self.common + Self.pageHeaders + [("Cache-Control", "no-cache"), ("ETag", "\"\(build)\"")]
    if let knownTag, knownTag.contains(build) { return WebResponse(status: 304, headers: headers, body: []) }
    return page.response(headers: headers, acceptsGzip: acceptsGzip)
  }

  /// The authorization endpoint of an OpenID provider has its namespace in the path, because many applications append
  /// their own `?`. The pages take it from the query.
  /// - Returns: the address of the page; nil for all other paths.
  package static func authorizationPage(path: String, query: String) -> String? {
    let segments = path.after(prefix: "/ui/vault/")?.split(separator: "/") ?? []
    let page = segments.suffix(5).joined(separator: "/")
    guard segments.count > 5, page.hasPrefix("identity/oidc/provider/"), page.hasSuffix("/authorize") else {
      return nil
    }
    let namespace = PercentEncoding.encode(segments.dropLast(5).joined(separator: "/"), keeping: "/%")
    return "/ui/vault/\(page)?namespace=\(namespace)&\(query)"
  }

  private static let common: [(name: String, value: String)] = [
    ("X-Content-Type-Options", "nosniff"), ("Referrer-Policy", "no-referrer"),
    ("Cross-Origin-Resource-Policy", "same-origin"),
  ]

  /// Nothing from other hosts, no inline code, and no text that becomes HTML. Images in `data:` are QR codes.
  private static let pageHeaders: [(name: String, value: String)] = [
    (
      "Content-Security-Policy",
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; "
        + "trusted-types 'none'"
    ),
    ("X-Frame-Options", "DENY"),
    ("Permissions-Policy", "camera=(), geolocation=(), microphone=(), payment=(), usb=()"),
  ]
}

package struct WebResponse: Sendable {
  package var status: Int
  package var contentType = ""
  package var headers: [(name: String, value: String)]
  package var body: [UInt8]
}
