internal import EngineAPI
internal import Primitives
internal import TokenIssuers

/// The pages that the browser shows after the provider's. They load nothing, and texts from outside are escaped.
enum CallbackPage {
  /// Tells the window that opened the login that the provider's response is here, or goes back to the web interface if
  /// no window did. The interface then completes the login with `code`.
  static func handOver(state: String, code: String, mount: String, pagePrefix: String, random: RandomSource) -> Reply {
    let nonce = random.base62(22)
    let message =
      "{source: \"oidc-callback\", path: \(script(mount)), code: \(script(code)), state: \(script(state))}"
    let start = script(pagePrefix + "auth/")
    let script = """
      const login = \(message);
      if (window.opener) window.opener.postMessage(login, window.origin);
      else location.replace(\(start) + login.path.split("/").map(encodeURIComponent).join("/")
        + "/oidc/callback?code=" + login.code + "&state=" + encodeURIComponent(login.state));
      """
    return page(
      "Logging in",
      "<p>You can close this window if it stays open.</p><script nonce=\"\(nonce)\">\(script)</script>",
      scripts: "script-src 'nonce-\(nonce)'; ")
  }

  static func failure(_ reason: String, _ call: Call) -> Reply {
    call.origin.noteLogin { $0.failure = .invalid(reason) }
    return page("The login failed", "<p>\(escaped(reason))</p>", status: 400)
  }

  static func confirmed(_ role: String) -> Reply {
    page(
      "Logged in", "<p>The command line now gets a token of the role <b>\(escaped(role))</b>. Close this window.</p>")
  }

  /// Asks for the code from the user's own terminal.
  static func confirmation(
    state: String, formSecret: String, role: String, requester: String, problem: String = ""
  ) -> Reply {
    page(
      "Confirm the login",
      """
      <p>A command line at the address <b>\(escaped(requester))</b> wants to log in as you, with the role \
      <b>\(escaped(role))</b>.</p>
      <p>If you have just started this login yourself, type the code that <b>your own terminal</b> shows. Never use a \
      code that somebody sent you: you would give them your access.</p>
      \(problem.isEmpty ? "" : "<p role=\"alert\"><b>\(escaped(problem))</b></p>")
      <form method="post" action="callback">
      <input type="hidden" name="state" value="\(escaped(state))">
      <input type="hidden" name="form_secret" value="\(escaped(formSecret))">
      <label>Code <input name="user_code" autocomplete="off" autofocus required maxlength="20"></label>
      <button>Log in</button>
      </form>
      """)
  }

  private static func page(_ title: String, _ body: String, status: Int? = nil, scripts: String = "") -> Reply {
    let text = """
      <!DOCTYPE html>
      <html lang="en">
      <head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>\(title)</title></head>
      <body>
      <h1>\(title)</h1>
      \(body)
      </body>
      </html>

      """
    var reply = Reply(.raw(contentType: "text/html; charset=utf-8", Array(text.utf8)), status: status)
    reply.headers = [
      (
        "Content-Security-Policy",
        "default-src 'none'; \(scripts)form-action 'self'; frame-ancestors 'none'; "
          + "base-uri 'none'"
      ),
      // The page's own URL contains the provider's code.
      ("Referrer-Policy", "no-referrer"),
      ("X-Content-Type-Options", "nosniff"),
      ("X-Frame-Options", "DENY"),
    ]
    return reply
  }

  static func escaped(_ text: String) -> String {
    var out = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "&": out += "&amp;"
      case "<": out += "&lt;"
      case ">": out += "&gt;"
      case "\"": out += "&quot;"
      case "'": out += "&#39;"
      default: out.unicodeScalars.append(scalar)
      }
    }
    return out
  }

  /// A text as a JavaScript literal inside of an HTML page.
  private static func script(_ text: String) -> String {
    var out = "\""
    for unit in text.utf16 {
      let hex = String(unit, radix: 16)
      switch unit {
      case 48...57, 65...90, 95, 97...122: out.unicodeScalars.append(Unicode.Scalar(UInt8(truncatingIfNeeded: unit)))
      default: out += "\\u" + String(repeating: "0", count: 4 - hex.utf8.count) + hex
      }
    }
    return out + "\""
  }
}
