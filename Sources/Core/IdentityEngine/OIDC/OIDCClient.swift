internal import JSONText
internal import Primitives
internal import SecretMemory

/// An application that uses this server as its OpenID provider.
struct OIDCClient: OIDCRecord {
  static let folder = "client/"

  enum Kind: String, Sendable {
    /// A client that can keep a secret.
    case confidential
    /// A client without a secret. It uses PKCE to prove that it started the authorisation.
    case `public`
  }

  let clientID: String
  let kind: Kind
  /// Nil for a public client.
  let secret: SecretBytes?
  let key: String
  var redirectURIs: [String] = []
  var assignments: [String] = []
  var idTokenTTL = TimeSpan.hours(24)
  var accessTokenTTL = TimeSpan.hours(24)

  private static let idCharacters = 32
  private static let secretPrefix = "hvo_secret_"
  private static let secretCharacters = 64

  /// Creates a new client.
  init(key: String, kind: Kind, random: RandomSource) {
    clientID = random.base62(Self.idCharacters)
    self.kind = kind
    self.key = key
    secret =
      kind == .confidential
      ? SecretBytes(copying: Array((Self.secretPrefix + random.base62(Self.secretCharacters)).utf8)) : nil
  }

  /// Whether the text is a valid client id. Ids become part of storage keys.
  static func isID(_ text: String) -> Bool {
    text.utf8.count == idCharacters
      && text.utf8.allSatisfy { byte in
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
          UInt8(ascii: "0")...UInt8(ascii: "9"):
          true
        default: false
        }
      }
  }

  private var secretText: String? { secret.map { $0.withBytes { String(decoding: $0, as: UTF8.self) } } }

  var record: JSONObject {
    var object: JSONObject = [
      "id": .string(clientID), "kind": .string(kind.rawValue), "key": .string(key),
      "redirects": .strings(redirectURIs), "assignments": .strings(assignments),
      "id_token": .int(idTokenTTL.nanoseconds), "access_token": .int(accessTokenTTL.nanoseconds),
    ]
    if let secretText { object["secret"] = .string(secretText) }
    return object
  }

  init?(record: JSONObject) {
    guard let id = record["id"]?.stringValue, let kind = record["kind"]?.stringValue.flatMap(Kind.init(rawValue:)),
      let key = record["key"]?.stringValue, let idToken = record["id_token"]?.int64Value,
      let accessToken = record["access_token"]?.int64Value
    else { return nil }
    clientID = id
    self.kind = kind
    self.key = key
    secret = record["secret"]?.stringValue.map { SecretBytes(copying: Array($0.utf8)) }
    if kind == .confidential && secret == nil { return nil }
    redirectURIs = OIDCAccess.strings(record["redirects"])
    assignments = OIDCAccess.strings(record["assignments"])
    idTokenTTL = TimeSpan(nanoseconds: idToken)
    accessTokenTTL = TimeSpan(nanoseconds: accessToken)
  }

  /// The client in lists, without its secret.
  var listData: JSONObject {
    [
      "access_token_ttl": .int(accessTokenTTL.seconds), "assignments": .strings(assignments),
      "client_id": .string(clientID), "client_type": .string(kind.rawValue),
      "id_token_ttl": .int(idTokenTTL.seconds), "key": .string(key), "redirect_uris": .strings(redirectURIs),
    ]
  }

  var responseData: JSONObject {
    var object = listData
    if let secretText { object["client_secret"] = .string(secretText) }
    return object
  }
}
