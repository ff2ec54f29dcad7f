package import JSONText
internal import Primitives

/// How the agent of a pod will log in, and the secrets that it will read. It lets a workload be checked before it is
/// applied.
package struct PodSecrets: Sendable, Equatable {
  package let account: String
  /// Of the account's token. Empty for the default audience of the cluster.
  package let audiences: [String]
  /// Of the auth method: its type, and its path without `auth/`.
  package let authType: String
  package let mount: String
  package let role: String
  /// The server's address; empty for that of the installation.
  package let address: String
  package let calls: [TemplateCall]
  /// The workload must restart when a secret has changed, because its program reads the files only once.
  package let restartsOnChange: Bool

  /// - Parameter object: a pod, or a workload with a template for pods.
  /// - Returns: nil if the pods get no agent, or one with its own configuration.
  package init?(_ object: JSONValue) throws(InjectionError) {
    let spec = object["spec"]?["jobTemplate"]?["spec"] ?? object["spec"]
    let pod = try Pod(spec?["template"] ?? object)
    let annotations = Annotations(pod.metadata)
    guard try annotations.requestsInjection(), annotations.text("agent-configmap").isEmpty else { return nil }
    let settings = InjectorSettings(image: "")
    let name = pod.spec["serviceAccountName"]?.stringValue ?? ""
    account = name.isEmpty ? "default" : name
    audiences = try AccountToken.find(in: pod, annotations)?.audience.flatMap { $0.isEmpty ? nil : [$0] } ?? []
    authType = annotations.text("auth-type", default: settings.authType)
    let path = annotations.text("auth-path", default: settings.authPath).split(separator: "/").map(String.init)
    mount = (path.first.map { $0 == "auth" } ?? false ? path.dropFirst() : path[...]).joined(separator: "/")
    let role = annotations.text("role")
    self.role = role.isEmpty ? annotations.text("auth-config-role") : role
    address = annotations.text("service")
    restartsOnChange = try annotations.flag("restart-on-change", default: false)
    var calls: [TemplateCall] = []
    for secret in try RequestedSecret.all(in: annotations, folder: SecretVolumes.folder(annotations)) {
      guard let template = secret.template(default: .map)["contents"]?.stringValue else { continue }
      for call in TemplateCall.all(in: template) where !calls.contains(call) { calls.append(call) }
    }
    self.calls = calls
  }
}

/// A secret that a template reads or creates, such as `secret "kv/app"`.
package struct TemplateCall: Sendable, Equatable {
  package let path: String
  /// The call has parameters, so the agent writes to the path.
  package let isWrite: Bool

  /// All calls whose path is a literal. Other paths are known only when the template is rendered.
  static func all(in template: String) -> [TemplateCall] {
    var calls: [TemplateCall] = []
    var text = Array(template.utf8)[...]
    while let (name, rest) = nextWord(text) {
      text = rest
      guard name == "secret" || name == "pkiCert", let (path, after) = literal(text) else { continue }
      text = after
      calls.append(TemplateCall(path: path, isWrite: literal(text) != nil))
    }
    return calls
  }

  private static func isLetter(_ byte: UInt8) -> Bool {
    (48...57).contains(byte) || (65...90).contains(byte) || (97...122).contains(byte) || byte == UInt8(ascii: "_")
      || byte == UInt8(ascii: ".") || byte == UInt8(ascii: "$")
  }

  private static func nextWord(_ text: ArraySlice<UInt8>) -> (String, ArraySlice<UInt8>)? {
    let start = text.drop { !isLetter($0) }
    if start.isEmpty { return nil }
    let word = start.prefix(while: isLetter)
    return (String(decoding: word, as: UTF8.self), start[word.endIndex...])
  }

  /// A text in quotes after white space. Paths with escapes don't occur.
  private static func literal(_ text: ArraySlice<UInt8>) -> (String, ArraySlice<UInt8>)? {
    let start = text.drop { $0 == 32 || $0 == 9 }
    guard start.startIndex > text.startIndex, let quote = start.first,
      quote == UInt8(ascii: "\"") || quote == UInt8(ascii: "`")
    else { return nil }
    let content = start.dropFirst().prefix { $0 != quote }
    guard content.endIndex < start.endIndex else { return nil }
    return (String(decoding: content, as: UTF8.self), start[(content.endIndex + 1)...])
  }
}
