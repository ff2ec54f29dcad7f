internal import Client
internal import CommandFramework
internal import EngineAPI
internal import JSONText
internal import Primitives

/// A login at an OpenID provider. The provider returns the browser to a listener of this command.
///
/// If the role returns users to the server instead (callback_mode=direct or device), the terminal shows a code, and the
/// command asks the server for the result.
struct BrowserLogin {
  static let parameters: [(name: String, help: String)] = [
    ("role", "Role to log in with. The server's default role by default."),
    ("listenaddress", "Address on which the command waits for the browser. localhost by default."),
    ("port", "Port on which the command waits for the browser. 8250 by default."),
    ("callbackmethod", "Scheme of the URL to which the provider returns the browser. http by default."),
    ("callbackhost", "Host of that URL. localhost by default."),
    ("callbackport", "Port of that URL. The value of port by default."),
    ("skip_browser", "Print the provider's URL instead of opening it. false by default."),
    ("abort_on_error", "Fail if the browser cannot be opened. false by default."),
  ]

  /// How long the server keeps a login that was begun.
  private static let timeout = TimeSpan.minutes(10)
  private static let problem = "Error authenticating"

  private let call: Invocation
  private let client: APIClient
  private let path: String
  private let role: String
  private let listenAddress: String
  private let port: UInt16
  private let redirectURI: String
  private let skipsBrowser: Bool
  private let needsBrowser: Bool

  init(
    _ call: Invocation, _ client: APIClient, mount: String, settings: JSONObject
  ) throws(CommandFailure) {
    func text(_ name: String, _ fallback: String) -> String {
      guard let value = settings[name], let text = try? Coercion.string(value), !text.isEmpty else { return fallback }
      return text
    }
    func bool(_ name: String) throws(CommandFailure) -> Bool {
      let text = text(name, "false")
      guard let value = Coercion.parseBool(text) else {
        throw .remote("\(Self.problem): failed to parse value for \"\(name)\": \(text) is not true or false")
      }
      return value
    }
    let portText = text("port", "8250")
    guard let port = UInt16(portText) else { throw .remote("\(Self.problem): invalid port: \(portText)") }
    self.call = call
    self.client = client
    path = "auth/\(mount)/oidc/"
    role = text("role", "")
    listenAddress = text("listenaddress", "localhost")
    self.port = port
    redirectURI =
      "\(text("callbackmethod", "http"))://\(text("callbackhost", "localhost")):\(text("callbackport", portText))"
      + "/oidc/callback"
    skipsBrowser = try bool("skip_browser")
    needsBrowser = try bool("abort_on_error")
  }

  func run() throws(CommandFailure) -> Secret? {
    let clientNonce = call.environment.random.base62(20)
    let begun = try call.attempt(Self.problem) { () throws(APIError) in
      try client.put(
        path + "auth_url",
        ["client_nonce": .string(clientNonce), "redirect_uri": .string(redirectURI), "role": .string(role)])
    }
    guard let data = begun?.data, let url = data["auth_url"]?.stringValue, !url.isEmpty else {
      throw .remote("\(Self.problem): the role does not allow the redirect URI \(redirectURI)")
    }
    // The provider chooses it, and the desktop opens other schemes with other programs.
    guard ["https://", "http://"].contains(where: url.lowercased().hasPrefix) else {
      throw .remote("\(Self.problem): the address of the provider is not a web page: \(PlainText.oneLine(url))")
    }
    if let code = data["user_code"]?.stringValue, let state = data["state"]?.stringValue {
      try show(url, code: code)
      return try poll(state, clientNonce, interval: data["poll_interval"]?.int64Value ?? 5)
    }
    return try listen(url, clientNonce)
  }

  /// Opens the URL, and prints it in any case: the browser may be on another machine.
  private func show(_ url: String, code: String? = nil) throws(CommandFailure) {
    let isOpen = !skipsBrowser && call.environment.browser.open(url)
    if !isOpen, !skipsBrowser, needsBrowser { throw .remote("\(Self.problem): no browser can be opened here") }
    call.environment.writeError(
      isOpen
        ? "Complete the login in the browser. If it does not open, go to this URL:\n\n    \(url)\n"
        : "Open this URL in a browser and log in:\n\n    \(url)\n")
    if let code { call.environment.writeError("If the browser asks for a code, type this one:\n\n    \(code)\n") }
  }

  // MARK: The browser comes back to this command

  private func listen(_ url: String, _ clientNonce: String) throws(CommandFailure) -> Secret? {
    let state = BrowserRequest(target: url).fields["state"] ?? ""
    var outcome: Result<Secret?, APIError>?
    var failure: CommandFailure?
    // Opens the browser when the port is open, so its request cannot come too early.
    let begin = { (_: UInt16) in
      do throws(CommandFailure) { try show(url) } catch { failure = error }
      return failure == nil
    }
    let listened = call.environment.browser.listen(listenAddress, port, Self.timeout, begin) { request in
      guard request.path == "/oidc/callback" else { return BrowserPage(status: 404, "Not found", continues: true) }
      guard request.fields["state"] == state else {
        return BrowserPage(status: 400, "This response belongs to another login.", continues: true)
      }
      let result = complete(request.fields, clientNonce)
      outcome = result
      switch result {
      case .success:
        return BrowserPage(status: 200, "You are logged in. Close this window and go back to the terminal.")
      case .failure(let error): return BrowserPage(status: 400, "The login failed.\n\n\(error)")
      }
    }
    if let failure { throw failure }
    guard let outcome else {
      if case .failure(let error) = listened { throw .remote("\(Self.problem): \(error)") }
      throw .remote("\(Self.problem): the browser did not come back")
    }
    return try call.attempt(Self.problem) { () throws(APIError) in try outcome.get() }
  }

  private func complete(_ fields: StringMap<String>, _ clientNonce: String) -> Result<Secret?, APIError> {
    var query = [(name: "client_nonce", value: clientNonce)]
    for name in ["code", "error", "error_description", "state"] {
      if let value = fields[name] { query.append((name, value)) }
    }
    do throws(APIError) { return .success(try client.read(path + "callback", query: query)) } catch {
      return .failure(error)
    }
  }

  // MARK: The browser goes back to the server

  private func poll(
    _ state: String, _ clientNonce: String, interval: Int64
  ) throws(CommandFailure) -> Secret? {
    var interval = TimeSpan.seconds(min(max(1, interval), 60))
    var left = Self.timeout
    while left > .zero {
      call.environment.sleep(interval)
      left = TimeSpan(nanoseconds: left.nanoseconds - interval.nanoseconds)
      do throws(APIError) {
        return try client.put(path + "poll", ["client_nonce": .string(clientNonce), "state": .string(state)])
      } catch {
        switch error.code {
        case .authorizationPending: continue
        case .slowDown: interval = .seconds(interval.seconds + 5)
        default: return try call.attempt(Self.problem) { () throws(APIError) in throw error }
        }
      }
    }
    throw .remote("\(Self.problem): nobody completed the login in time")
  }
}
