internal import HTTPClientAPI
internal import Primitives

/// A request that is shown instead of sent.
package enum RequestRendering: Sendable {
  /// As a command for curl. The token is left to the shell, so that it stays out of histories and tickets.
  case curl(program: String)
  /// As the policy rule that allows it. The client does not know which paths need `sudo`, so the caller says it.
  case policy(needsSudo: @Sendable (_ method: String, _ path: String, _ isList: Bool) -> Bool)

  func text(_ request: OutboundRequest, path: String, isList: Bool) -> String {
    switch self {
    case .curl(let program): Self.curl(request, program: program)
    case .policy(let needsSudo):
      Self.policy(
        request.method, path: path, isList: isList, needsSudo: needsSudo(request.method, path, isList))
    }
  }

  private static func curl(_ request: OutboundRequest, program: String) -> String {
    let tls = request.tls
    var words = ["curl"]
    if request.method != "GET" { words += ["-X", request.method] }
    if let path = request.unixSocket { words += ["--unix-socket", quoted(path)] }
    if tls.skipsVerification { words.append("--insecure") }
    if !tls.authorityFile.isEmpty { words += ["--cacert", quoted(tls.authorityFile)] }
    if !tls.authorityFolder.isEmpty { words += ["--capath", quoted(tls.authorityFolder)] }
    if !tls.certificateFile.isEmpty { words += ["--cert", quoted(tls.certificateFile)] }
    if !tls.keyFile.isEmpty { words += ["--key", quoted(tls.keyFile)] }
    for (name, value) in request.headers.sorted(by: { $0.name < $1.name }) {
      if name == "X-Vault-Token" {
        words += ["-H", "\"\(name): $(\(program) print token)\""]
      } else {
        let escaped = value.flatMap { "\\\"$`".contains($0) ? "\\\($0)" : String($0) }
        words += ["-H", "\"\(name): \(String(escaped))\""]
      }
    }
    if let body = request.body {
      let text = String(decoding: body, as: UTF8.self)
      words += [
        "-d", "'" + text.split(separator: "'", omittingEmptySubsequences: false).joined(separator: #"'"'"'"#) + "'",
      ]
    }
    return (words + [request.url]).joined(separator: " ")
  }

  private static func quoted(_ path: String) -> String {
    "'" + path.split(separator: "'", omittingEmptySubsequences: false).joined(separator: #"'"'"'"#) + "'"
  }

  private static func policy(_ method: String, path: String, isList: Bool, needsSudo: Bool) -> String {
    var capabilities: [String]
    switch method {
    case "GET": capabilities = [isList ? "list" : "read"]
    case "PUT", "POST": capabilities = ["create", "update"]
    default: capabilities = [method.lowercased()]
    }
    if needsSudo { capabilities.append("sudo") }
    return rule(path: path, capabilities)
  }

  /// A rule of a policy.
  package static func rule(path: String, _ capabilities: [String]) -> String {
    let list = capabilities.map { "\"\($0)\"" }.joined(separator: ", ")
    let shown = path.flatMap { $0 == "\"" || $0 == "\\" ? "\\\($0)" : String($0) }
    return "path \"\(String(shown))\" {\n  capabilities = [\(list)]\n}"
  }
}
