internal import Client
internal import JSONText
internal import Primitives

/// Completion candidates for an argument: local files, and names from the server. Errors are not reported, because the
/// user is typing. They only lead to fewer candidates.
struct ArgumentCandidates {
  let call: Invocation

  init(_ call: Invocation) { self.call = call }

  func all(_ kind: ArgumentKind, _ text: String) -> [String] {
    switch kind {
    case .word(let words): words
    case .file: files(text)
    case .data: data(text)
    case .policy: names("sys/policies/acl")
    case .auditDevice: auditDevices()
    case .secretsMount: mounts("secret").map(\.name)
    case .authMount: mounts("auth").map(\.name)
    case .authMethodType: names("sys/plugins/catalog/auth")
    case .secretsEngineType: names("sys/plugins/catalog/secret")
    case .secret: secrets(text)
    case .path: paths(text)
    }
  }

  private func files(_ text: String) -> [String] {
    let folder = Self.folder(text)
    let names = call.environment.files.names(folder.isEmpty ? "." : call.environment.expanded(folder))
    // Hidden files are candidates only if the typed name begins with a dot.
    let isHidden = String(decoding: text.utf8.dropFirst(folder.utf8.count), as: UTF8.self).hasPrefix(".")
    return names.filter { isHidden || !$0.hasPrefix(".") }.map { folder + $0 }
  }

  private func data(_ text: String) -> [String] {
    guard let mark = text.utf8.firstIndex(of: UInt8(ascii: "@")) else { return [] }
    let before = text[...mark]
    guard before == "@" || before.hasSuffix("=@") else { return [] }
    return files(String(text[text.utf8.index(after: mark)...])).map { before + $0 }
  }

  // MARK: Names from the server

  private struct Mount {
    /// Ends with a slash.
    let name: String
    let type: String
    let isVersioned: Bool
  }

  private func secrets(_ text: String) -> [String] {
    let all = mounts("secret").filter { $0.type == "kv" || $0.type == "generic" }
    let flag = Flag<String>.kvMount
    let typed = call.isSet(flag) ? Invocation.trimmed(call[flag]) + "/" : ""
    guard let mount = all.first(where: { (typed + text).hasPrefix($0.name) }) else { return all.map(\.name) }
    let folder = Self.folder(text)
    let below = String(decoding: (typed + folder).utf8.dropFirst(mount.name.utf8.count), as: UTF8.self)
    return names(mount.name + (mount.isVersioned ? "metadata/" : "") + below).map { folder + $0 }
  }

  private func paths(_ text: String) -> [String] {
    let engines = mounts("secret")
    let folder = Self.folder(text)
    // The server lists its own mount `sys/` only to some tokens.
    if folder.isEmpty { return engines.map(\.name).filter { $0 != "sys/" } + ["auth/", "sys/"] }
    if folder == "auth/" { return mounts("auth").map { "auth/" + $0.name } }
    guard let mount = engines.first(where: { folder.hasPrefix($0.name) }), mount.isVersioned else {
      return names(folder).map { folder + $0 }
    }
    if folder == mount.name { return ["data/", "metadata/"].map { folder + $0 } }
    // The engine lists keys only below `metadata/`.
    let below = folder.utf8.dropFirst(mount.name.utf8.count).drop { $0 != UInt8(ascii: "/") }
    return names(mount.name + "metadata" + String(decoding: below, as: UTF8.self)).map { folder + $0 }
  }

  private func mounts(_ area: String) -> [Mount] {
    let secret = request { (client) throws(APIError) in try client.read("sys/internal/ui/mounts") }
    return (secret?.data?[area]?.objectValue?.members ?? []).map { member in
      Mount(
        name: member.name, type: member.value["type"]?.stringValue ?? "",
        isVersioned: member.value["options"]?["version"]?.plainText == "2")
    }
  }

  private func auditDevices() -> [String] {
    let secret = request { (client) throws(APIError) in try client.read("sys/audit") }
    return (secret?.data?.members ?? []).map(\.name)
  }

  private func names(_ folder: String) -> [String] {
    let secret = request { (client) throws(APIError) in try client.list(folder) }
    return (secret?.data?["keys"]?.arrayValue ?? []).compactMap(\.stringValue)
  }

  private func request(_ body: (APIClient) throws(APIError) -> Secret?) -> Secret? {
    guard var client = try? call.client() else { return nil }
    client.configuration.timeout = .seconds(2)
    client.configuration.retries.limit = 0
    client.configuration.wrapTTL = ""
    client.showsInstead = nil
    return try? body(client)
  }

  /// The part of the path before the last name, with its slash.
  private static func folder(_ text: String) -> String {
    guard let slash = text.utf8.lastIndex(of: UInt8(ascii: "/")) else { return "" }
    return String(text[...slash])
  }
}
