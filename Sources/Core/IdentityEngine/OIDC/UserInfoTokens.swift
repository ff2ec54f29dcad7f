internal import Cryptography
internal import EngineAPI
internal import IdentityTokens
internal import JSONText
internal import Primitives
internal import SecretMemory

/// The permission in an access token: to read a user's claims at one provider.
struct UserInfoGrant: Record {
  var provider: String = ""
  var clientID: String = ""
  var entityID: String = ""
  var scopes: [String] = []
  var expires: Timestamp = Timestamp(seconds: 0)
  /// Stands for the authorisation code. Empty if the token does not name one.
  var codeID: String = ""

  static let schema: RecordSchema<UserInfoGrant> = RecordSchema("an access token") { grant in
    grant.state(\.provider, "provider").essential()
    grant.state(\.clientID, "client").essential()
    grant.state(\.entityID, "entity").essential()
    grant.state(\.scopes, "scopes")
    grant.state(\.expires, "expires").essential()
    grant.state(\.codeID, "code")
  }
}

/// Creates and opens access tokens. A token contains its encrypted grant, so nothing needs to be stored. Only the
/// userinfo endpoint accepts these tokens.
struct UserInfoTokens: Sendable {
  static let keyBytes = 32
  private static let saltBytes = 24
  /// The prefix of batch tokens, which are not stored either.
  private static let prefix = "hvb."

  private let key: HMACKey
  private let random: RandomSource

  init(key: [UInt8], random: RandomSource) {
    self.key = HMACKey(SecretBytes(copying: key))
    self.random = random
  }

  func seal(_ grant: UserInfoGrant) throws(CryptographyError) -> String {
    let salt = random.bytes(Self.saltBytes)
    let sealed = try cipher(salt).seal(grant.encoded, after: salt, nonce: Self.nonce, associatedData: Self.associated)
    return Self.prefix + Base64.encode(sealed, alphabet: .url, padded: false)
  }

  /// Returns nil if the token was not created by `seal`, or has expired.
  func open(_ text: String, now: Timestamp) -> UserInfoGrant? {
    guard text.hasPrefix(Self.prefix),
      let bytes = try? Base64.decode(String(text.dropFirst(Self.prefix.count)), alphabet: .url, padded: false),
      bytes.count > Self.saltBytes, let cipher = try? cipher(Array(bytes[..<Self.saltBytes])),
      let opened = try? cipher.open(bytes[Self.saltBytes...], nonce: Self.nonce, associatedData: Self.associated),
      let grant = try? UserInfoGrant(encoded: opened), now < grant.expires
    else { return nil }
    return grant
  }

  /// Each token has its own key, derived from 192 random bits, so the nonce can be constant.
  private func cipher(_ salt: [UInt8]) throws(CryptographyError) -> AESGCM {
    try AESGCM(key: SecretBytes(copying: key.authenticate(salt)))
  }

  private static let nonce = [UInt8](repeating: 0, count: AESGCM.nonceBytes)
  private static let associated = Array("oidc access token 1".utf8)
}
