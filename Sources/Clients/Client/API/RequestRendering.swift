internal import HCL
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
        words += ["-H", doubleQuoted("\(name): \(value)")]
      }
    }
    if let body = request.body { words += ["-d", quoted(String(decoding: body, as: UTF8.self))] }
    // Vault never quotes the URL, and scripts cut it out of the line.
    let isPlain = request.url.utf8.allSatisfy { $0.isASCIIAlphanumeric || "-._~:/?[]@%+,=".utf8.contains($0) }
    return (words + [isPlain ? request.url : quoted(request.url)]).joined(separator: " ")
  }

  private static func quoted(_ text: String) -> String { "'" + text.replacing("'", with: #"'"'"'"#) + "'" }

  private static func doubleQuoted(_ text: String) -> String {
    let special: [String] = ["\\", "\"", "$", "`"]
    let escaped = special.reduce(text) { $0.replacing($1, with: "\\" + $1) }
    return "\"\(escaped)\""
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
    return "path \(HCLText.quoted(path)) {\n  capabilities = [\(list)]\n}"
  }
}
