internal import Glibc
internal import Primitives

extension BrowserAccess {
  /// The desktop's browser, and a listener on this machine.
  static func system(variables: StringMap<String>) -> BrowserAccess {
    BrowserAccess(
      open: { url in
        // Without a display, xdg-open would start a browser in the terminal.
        let hasDisplay = ["DISPLAY", "WAYLAND_DISPLAY"].contains { variables[$0]?.isEmpty == false }
        return hasDisplay && start("xdg-open", url)
      },
      listen: { host, port, timeout, ready, respond in
        do throws(FileError) {
          let listener = try LocalListener(host: host, port: port)
          if ready(listener.port) { try BrowserListener(listener: listener).serve(timeout, respond) }
          return .success(())
        } catch { return .failure(error) }
      })
  }

  /// Starts a program that outlives this one, without access to the terminal.
  private static func start(_ program: String, _ argument: String) -> Bool {
    var launch = ProgramLaunch([program, argument])
    launch.redirections = [0, 1, 2].map { .file($0, path: "/dev/null", flags: O_RDWR) }
    return (try? launch.start()) != nil
  }
}

/// A minimal HTTP server for the few requests of one browser.
private struct BrowserListener {
  private static let maxRequestBytes = 1 << 20
  private static let requestTimeout = TimeSpan.seconds(5)

  let listener: LocalListener

  func serve(_ timeout: TimeSpan, _ respond: (BrowserRequest) -> BrowserPage) throws(FileError) {
    let end = Deadline(after: timeout)
    while true {
      guard end.wait(for: POLLIN, on: listener.descriptor) else {
        throw FileError("the browser did not come back in time")
      }
      guard let connection = listener.accept() else { continue }
      defer { close(connection) }
      guard var request = Self.read(connection) else { continue }
      request.isFromThisUser = listener.isFromThisUser(connection)
      let page = respond(request)
      Self.write(connection, page)
      if !page.continues { return }
    }
  }

  /// Nil if the browser sends no complete request in time. Browsers open connections that they do not use.
  private static func read(_ connection: Int32) -> BrowserRequest? {
    let end = Deadline(after: requestTimeout)
    var received: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    while received.count < maxRequestBytes, end.wait(for: POLLIN, on: connection) {
      let count = recv(connection, &buffer, buffer.count, 0)
      if count <= 0 { return nil }
      received.append(contentsOf: buffer[..<count])
      if let request = HTTPRequestText.parse(received) { return request }
    }
    return nil
  }

  private static func write(_ connection: Int32, _ page: BrowserPage) {
    let body = Array((page.text + "\n").utf8)
    let head =
      "HTTP/1.1 \(page.status) \(page.status < 400 ? "OK" : "Error")\r\nContent-Type: text/plain; charset=utf-8\r\n"
      + "Content-Length: \(body.count)\r\nConnection: close\r\nReferrer-Policy: no-referrer\r\n"
      + page.headers.map { $0 + "\r\n" }.joined() + "X-Content-Type-Options: nosniff\r\n\r\n"
    var rest = (Array(head.utf8) + body)[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { send(connection, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
      if count <= 0 { return }
      rest = rest.dropFirst(count)
    }
    // Otherwise the browser could see a reset connection instead of the page.
    shutdown(connection, Int32(SHUT_WR))
  }
}

enum HTTPRequestText {
  /// Nil while the request is not complete.
  static func parse(_ bytes: [UInt8]) -> BrowserRequest? {
    let text = String(decoding: bytes, as: UTF8.self)
    guard let head = text.firstRange(of: "\r\n\r\n") else { return nil }
    let lines = text[..<head.lowerBound].split(separator: "\r\n")
    let words = (lines.first ?? "").split(separator: " ")
    guard words.count >= 2 else { return BrowserRequest(path: "", fields: [:]) }
    let length = lines.dropFirst().first { $0.lowercased().hasPrefix("content-length:") }
      .flatMap { Int($0.dropFirst("content-length:".utf8.count).trimmingWhitespace()) }
    let body = text[head.upperBound...]
    guard body.utf8.count >= length ?? 0 else { return nil }
    return BrowserRequest(target: String(words[1]), form: words[0] == "POST" ? String(body) : "")
  }
}
