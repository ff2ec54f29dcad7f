internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Opens the web interface with the token of a client. No address contains a token, because addresses get into the
/// list of processes and the browser's history.
///
/// The browser first visits a port of this command. It gets a cookie with a single-use token there, and is sent on to
/// the server. That is at 127.0.0.1, too, and cookies count for all ports of a host.
struct BrowserHandover {
  private static let timeout = TimeSpan.seconds(180)
  private static let lifetime = TimeSpan.seconds(60)

  let client: APIClient
  let environment: CommandEnvironment

  func run() throws(CommandFailure) {
    // Pages from elsewhere can send requests to this port, too, but they do not know the path.
    let path = "/" + environment.random.base62(20)
    var failure: APIError?
    let listened = environment.browser.listen("127.0.0.1", 0, Self.timeout, { open($0, path) }) { request in
      guard request.path == path else { return BrowserPage(status: 404, "Not found", continues: true) }
      guard request.isFromThisUser else {
        return BrowserPage(status: 403, "This login is for another user of this machine.", continues: true)
      }
      do throws(APIError) { return try redirection() } catch {
        failure = error
        return BrowserPage(status: 502, "The login failed. The terminal says why.")
      }
    }
    if let failure { throw .remote("Error opening the web UI: \(failure)") }
    if case .failure(let error) = listened { throw .remote("Error opening the web UI: \(error)") }
  }

  private func open(_ port: UInt16, _ path: String) -> Bool {
    let url = "http://127.0.0.1:\(port)\(path)"
    let advice = environment.browser.open(url) ? "If no browser opens, go to this address" : "Open this address"
    environment.writeError("\(advice). It works once, and only for your user on this machine:\n\n    \(url)\n")
    return true
  }

  private func redirection() throws(APIError) -> BrowserPage {
    var wrapping = client
    wrapping.configuration.wrapTTL = Self.lifetime.goDescription
    let wrapped = try wrapping.post("sys/wrapping/wrap", ["token": .string(client.configuration.token)])
    guard let token = wrapped?.wrapInfo?.token, token.utf8.allSatisfy({ $0 > 0x20 && $0 != UInt8(ascii: ";") }) else {
      throw .malformed("the server sent no wrapping token")
    }
    var page = BrowserPage(status: 303, "")
    page.headers = [
      "Location: \(client.configuration.address.origin)/ui/", "Cache-Control: no-store",
      "Set-Cookie: coffer.handover=\(token); Path=/ui/; Max-Age=\(Self.lifetime.seconds); SameSite=Strict",
    ]
    return page
  }
}
