internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import SecretMemory

/// The tag of machines that a role reads, and the key that signs its values.
struct TagSettings: Record {
  var key: String = ""
  var secret: SecretBytes = SecretBytes(copying: [])

  static let schema: RecordSchema<Self> = RecordSchema("a role tag") { tag in
    tag.state(\.key, "key").essential()
    tag.state(\.secret, "secret")
    tag.damaged { $0.secret.count == 0 }
  }
}

/// The value of a machine's tag, which gives the machine only a part of what a role gives.
///
/// Whoever may tag machines can copy the value, but not change it: it ends with an HMAC. The form is that of Vault, so
/// that machines keep their tags: `v1:NONCE:r=ROLE:d=false:m=false:p=POLICIES:i=MACHINE:t=SECONDS:HMAC`.
struct RoleTag: Sendable, Equatable {
  /// The longest value that EC2 allows.
  static let maximumBytes = 255
  private static let version = "v1"
  private static let nonceBytes: Int = 8

  var role: String
  /// Empty for those of the role.
  var policies: [String] = []
  /// The only machine that can use it; empty for all.
  var machine = ""
  var maxTTL = TimeSpan.zero
  var disallowsReauthentication = false
  var allowsMigration = false

  init(role: String) { self.role = role }

  /// People deny a tag by its value in a path, which cannot contain "//". Base64 has that in about one of 80 values.
  func value(secret: SecretBytes, random: RandomSource) -> String {
    var text = ""
    // If the name of a policy has "//", no nonce helps.
    for _ in 0..<16 {
      text = value(nonce: Base64.encode(random.bytes(Self.nonceBytes)), secret: secret)
      if !text.contains("//") { break }
    }
    return text
  }

  private func value(nonce: String, secret: SecretBytes) -> String {
    var text = "\(Self.version):\(nonce):r=\(role):d=\(disallowsReauthentication):m=\(allowsMigration)"
    if !policies.isEmpty { text += ":p=" + policies.joined(separator: ",") }
    if !machine.isEmpty { text += ":i=" + machine }
    if maxTTL > .zero { text += ":t=\(maxTTL.seconds)" }
    return text + ":" + Self.code(text, secret)
  }

  private static func code(_ text: String, _ secret: SecretBytes) -> String {
    Base64.encode(HMACKey(secret).authenticate(text))
  }

  /// The role that a tag names. The tag is not verified.
  static func role(in value: String) -> String? {
    value.split(separator: ":").first { $0.hasPrefix("r=") }.map { String($0.dropFirst(2)) }
  }

  /// Nil if the value was not made with this secret.
  init?(_ value: String, secret: SecretBytes) {
    guard value.utf8.count <= Self.maximumBytes, let end = value.lastIndex(of: ":") else { return nil }
    let text = String(value[..<end])
    let code = value[value.utf8.index(after: end)...]
    guard SecretBytes(copying: code.utf8) == SecretBytes(copying: Self.code(text, secret).utf8) else { return nil }
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count > 2, parts[0] == Self.version else { return nil }
    self.init(role: "")
    for part in parts.dropFirst(2) {
      let content = String(part.dropFirst(2))
      switch String(decoding: part.utf8.prefix(2), as: UTF8.self) {
      case "r=": role = content
      case "p=": policies = content.split(separator: ",").map(String.init)
      case "i=": machine = content
      case "d=": disallowsReauthentication = content == "true"
      case "m=": allowsMigration = content == "true"
      case "t=":
        guard let seconds = Int64(content), seconds >= 0 else { return nil }
        maxTTL = .seconds(seconds)
      default: return nil
      }
    }
    if role.isEmpty { return nil }
  }
}
