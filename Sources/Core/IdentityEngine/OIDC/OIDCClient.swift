internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// An application that uses this server as its OpenID provider.
struct OIDCClient: OIDCRecord {
  static let folder = "client/"

  enum Kind: String, Choice {
    /// A client that can keep a secret.
    case confidential
    /// A client without a secret. PKCE verifies that it started the authorisation.
    case `public`
  }

  var clientID: String = ""
  var kind: Kind = .confidential
  /// Nil for a public client.
  var secret: SecretBytes?
  var key: String = NamedKey.defaultName
  var redirectURIs: [String] = []
  var assignments: [String] = []
  var idTokenTTL = TimeSpan.hours(24)
  var accessTokenTTL = TimeSpan.hours(24)

  private static let idCharacters = 32
  private static let secretPrefix = "hvo_secret_"
  private static let secretCharacters = 64

  mutating func generateCredentials(_ random: RandomSource) {
    clientID = random.base62(Self.idCharacters)
    secret =
      kind == .confidential
      ? SecretBytes(copying: Array((Self.secretPrefix + random.base62(Self.secretCharacters)).utf8)) : nil
  }

  /// Whether the text is a valid client id. Ids become part of storage keys.
  static func isID(_ text: String) -> Bool {
    text.utf8.count == idCharacters
      && text.utf8.allSatisfy { $0.isASCIIAlphanumeric }
  }

  static let schema: RecordSchema<OIDCClient> = RecordSchema("an OIDC client") { client in
    client.field(\.key, "key", "The key that signs the client's ID tokens. It cannot be changed later.").essential()
    client.field(
      \.redirectURIs, "redirect_uris",
      """
      The allowed redirect URLs. A request must contain exactly one of these, except that loopback addresses can \
      have any port. A new one must be absolute and have no fragment. Schemes that run code, such as \
      `javascript:`, are refused.
      """
    ).distinct().adjusted { $0.sorted() }.stored(as: "redirects")
    client.field(\.assignments, "assignments", "The assignments that define who can log in. Without any, nobody can.")
      .distinct().adjusted { $0.sorted() }
    client.field(\.idTokenTTL, "id_token_ttl", "How long ID tokens are valid.").stored(as: "id_token").essential()
    client.field(\.accessTokenTTL, "access_token_ttl", "How long access tokens are valid.")
      .stored(as: "access_token").essential()
    client.field(\.kind, "client_type", "`confidential` or `public`. It cannot be changed later.")
      .parsed(kind(named:)).stored(as: "kind").essential()
    client.state(\.clientID, "id").essential().shown(as: "client_id")
    client.state(\.secret, "secret")
    client.damaged { $0.kind == .confidential && $0.secret == nil }
  }

  private static func kind(named name: String) throws -> Kind {
    guard let kind = Kind(rawValue: name) else { throw EngineError.invalid("invalid client_type \"\(name)\"") }
    return kind
  }

  /// A read returns the secret, but a list does not.
  var responseWithSecret: JSONObject {
    var object = responseFields
    if let secret { object["client_secret"] = .string(secret.withBytes { String(decoding: $0, as: UTF8.self) }) }
    return object
  }
}
