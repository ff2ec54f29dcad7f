internal import Client
internal import HTTPClientAPI
internal import JSONText
internal import Primitives

/// Decides which next step follows an error. Hints are made of names that are not secret: they never repeat data
/// arguments, tokens, headers or the full path of a refused request, which can end with a token.
struct HintTable {
  let call: Invocation

  func hint(for cause: FailureCause) -> Hint? {
    switch cause {
    case .request(let error): return hint(for: error)
    case .hiddenMount(let error, let mount, let key): return login(after: error) ?? hidden(mount: mount, key: key)
    case .missingSecret(let mount, let key, let isVersioned):
      if isVersioned, let hint = withoutArea(mount: mount, key: key) { return hint }
      if isFolder(mount: mount, key: key, isVersioned: isVersioned) == false { return parent(mount: mount, key: key) }
      return step("If this is a folder, list it:", ["kv", "list"], ["\(mount)/\(key)"])
    case .missingFolder(let mount, let key, let isVersioned):
      if key.isEmpty { return nil }
      return (isVersioned ? withoutArea(mount: mount, key: key) : nil) ?? parent(mount: mount, key: key)
    case .deletedVersion(let address, let version):
      return step(
        "Version \(version) is deleted. To restore it:", ["kv", "undelete", "-versions=\(version)"], [address])
    case .destroyedVersion(let address, let version):
      return step("Version \(version) is destroyed. See the other versions:", ["kv", "metadata", "get"], [address])
    case .unknownFlag(let name):
      let nearest = NearestWord.to(name, among: call.command.allFlags.map(\.name)).map { "Did you mean -\($0)? " }
      return Hint(text: (nearest ?? "") + "See the flags:", words: ["help"] + call.command.words)
    case .wrongArguments: return Hint(text: "See the usage and examples:", words: ["help"] + call.command.words)
    }
  }

  // MARK: Requests

  private func hint(for error: APIError) -> Hint? {
    let doctor = step("Find the cause:", ["doctor"])
    if case .unreachable = error { return doctor }
    guard case .refused(let response) = error else { return nil }
    let segments = response.path.split(separator: "/").map(String.init)
    let isAuth = segments.first == "auth"
    switch error.code {
    case .sealed: return unseal()
    case .noMount: return step("Nothing is mounted there. See the mounts:", [isAuth ? "auth" : "secrets", "list"])
    case .unsupportedPath:
      let mount = segments.prefix(isAuth ? 2 : 1).joined(separator: "/")
      return step("See the paths of this mount:", ["path-help"], [mount])
    case .unknownNamespace: return step("See the namespaces:", ["namespace", "list"], namespace: "root")
    case .onlyInRootNamespace: return Hint(text: "This concerns the whole server. Use -namespace=root.")
    case .nothingToPatch: return nil
    default: break
    }
    if response.isRaw || response.status >= 500 { return doctor }
    guard response.status == 403 else { return nil }
    if call.command.words == ["login"] || isAuth && segments.contains("login") {
      return Hint(text: "Check the credentials and the path of the method:", words: ["help", "login"])
    }
    if call.command.words == ["emergency", "login"] {
      return Hint(
        text: "A code works only once, and expires. Without another one, use the unseal or recovery keys:",
        words: ["help", "operator", "generate-root"])
    }
    if let hint = login(after: error) { return hint }
    // The rule that an explanation would suggest is the wrong repair for this.
    if call.command.words.first == "kv", let mark = response.path.firstRange(of: "/data/data/") {
      let key = "data/" + response.path[mark.upperBound...]
      return withoutArea(mount: String(response.path[..<mark.lowerBound]), key: key)
    }
    guard let id = response.requestID else { return step("See the policies of the token:", ["token", "lookup"]) }
    return step(Self.explanation, ["policy", "explain", "-request=" + id])
  }

  /// The default policy does not let a token ask for explanations.
  private static let explanation: String = "With an administrator's token, see why and which rule would allow it:"

  private func login(after error: APIError) -> Hint? {
    if case .refused(let response) = error, response.isAnonymous {
      return step("You are not logged in. Run:", ["login"])
    }
    guard error.code == .invalidToken else { return nil }
    var hint = step("The token has expired or is not valid. Run:", ["login"])
    // The variable would override the new token.
    if call.environment.variables["VAULT_TOKEN"]?.isEmpty == false {
      hint.preparation = "unset " + call.environment.openBao.name(for: "VAULT_TOKEN")
    }
    return hint
  }

  private func unseal() -> Hint {
    guard let status = try? probe(withToken: false)?.object(APIRequest("GET", "sys/seal-status")),
      status["initializes_itself"] != true || status["initialized"] == true
    else { return step("Find the cause:", ["doctor"]) }
    if status["initialized"] == false { return step("The server is not initialized. Run:", ["operator", "init"]) }
    if status["recovery_seal"] == true { return step("The server should unseal itself. Find the cause:", ["doctor"]) }
    return step("Enter the unseal keys:", ["operator", "unseal"])
  }

  // MARK: KV engines

  private func hidden(mount: String, key: String) -> Hint? {
    let client = probe(withToken: true)
    let token = (try? client?.read("auth/token/lookup-self"))?.data
    if token?["policies"]?.arrayValue?.contains("root") == true {
      let mounts = (try? client?.read("sys/internal/ui/mounts"))?.data?["secret"]?.objectValue?.sorted.members ?? []
      let others = mounts.filter { $0.value["type"] == "kv" }.map(\.name)
      if let nearest = NearestWord.to(mount + "/", among: others) {
        return step("Nothing is mounted at \(mount)/. See the secrets at \(nearest):", ["kv", "list"], [nearest])
      }
      let seen = others.isEmpty ? "no KV engine" : "KV engines only at " + others.joined(separator: ", ")
      return step("This token sees \(seen). To enable one:", ["secrets", "enable", "-path=" + mount], ["kv-v2"])
    }
    // The version of the engine is hidden, too. Most have version 2.
    let (operation, area) = Self.request(of: call.command.words)
    let path = [mount, area, key].filter { !$0.isEmpty }.joined(separator: "/")
    let accessor = token?["accessor"]?.stringValue ?? ""
    if accessor.isEmpty { return step("See what the token may do there:", ["token", "capabilities"], [path]) }
    return step(Self.explanation, ["policy", "explain", "-accessor=" + accessor], [operation, path])
  }

  /// The request that a KV command would have sent after its preflight.
  private static func request(of words: [String]) -> (operation: String, area: String) {
    let area = words.contains("metadata") ? "metadata" : "data"
    return switch words.last ?? "" {
    case "list", "scan", "find", "stale": ("list", "metadata")
    case "put", "file", "rollback": ("update", area)
    case "patch": ("patch", area)
    case "delete": ("delete", area)
    case "undelete": ("update", "undelete")
    case "destroy": ("update", "destroy")
    default: ("read", area)
    }
  }

  private func withoutArea(mount: String, key: String) -> Hint? {
    guard let area = ["data/", "metadata/"].first(where: { (key + "/").hasPrefix($0) }) else { return nil }
    let rest = String(decoding: key.utf8.dropFirst(area.utf8.count), as: UTF8.self)
    let words = rest.isEmpty ? ["kv", "list"] : call.command.words
    return step("The kv commands add \(area) themselves. Run:", words, ["\(mount)/\(rest)"])
  }

  private func parent(mount: String, key: String) -> Hint {
    let folder = key.split(separator: "/").dropLast().map { $0 + "/" }.joined()
    return step("See what exists:", ["kv", "list"], ["\(mount)/\(folder)"])
  }

  /// Nil if it is unknown. Scripts test for absent secrets, and a further request would cost their tokens a use.
  private func isFolder(mount: String, key: String, isVersioned: Bool) -> Bool? {
    guard call.environment.isErrorTerminal, let client = probe(withToken: true) else { return nil }
    do { return try client.list("\(mount)/\(isVersioned ? "metadata/" : "")\(key)") != nil } catch { return nil }
  }

  // MARK: Parts of hints

  /// A client for a short, silent question.
  private func probe(withToken: Bool) -> APIClient? {
    guard var client = try? call.client(withToken: withToken), client.showsInstead == nil else { return nil }
    client.configuration.retries.limit = 0
    client.configuration.timeout = min(client.configuration.timeout, .seconds(5))
    client.configuration.wrapTTL = ""
    client.warn = { _ in }
    client.announce = { _ in }
    return client
  }

  /// A command that reaches the same server as the one that has failed.
  private func step(_ text: String, _ words: [String], _ arguments: [String] = [], namespace: String? = nil) -> Hint {
    let settings = [
      ClientFlags.address, ClientFlags.agentAddress, ClientFlags.authorityFile, ClientFlags.authorityFolder,
      ClientFlags.certificateFile, ClientFlags.keyFile, ClientFlags.serverName,
    ]
    // An address with @ can contain a password.
    var flags = settings.compactMap { flag in call.given(flag).map { "-\(flag.name)=\($0)" } }
      .filter { !$0.contains("@") }
    if call.given(ClientFlags.skipVerify) == true { flags.append("-" + ClientFlags.skipVerify.name) }
    if let name = namespace ?? call.given(ClientFlags.namespace) { flags.append("-namespace=" + name) }
    let separator = arguments.contains { $0.hasPrefix("-") } ? ["--"] : []
    return Hint(text: text, words: words + flags + separator + arguments)
  }
}
