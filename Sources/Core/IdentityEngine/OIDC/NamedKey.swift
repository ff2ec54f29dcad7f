internal import EngineAPI
internal import IdentityTokens
internal import JOSE
internal import JSONText
internal import Primitives

/// The settings of a named key, which signs identity tokens. Its key pairs are in a `KeyRing`.
struct NamedKey: OIDCRecord {
  static let folder = "key/"
  static let defaultName = "default"
  static let builtin: StringMap<NamedKey> = [defaultName: NamedKey(allowedClientIDs: [OIDCAccess.wildcard])]

  var algorithm = JWSAlgorithm.rs256
  var rules = KeyRing.Rules(rotationPeriod: .hours(24), verificationTTL: .hours(24))
  var allowedClientIDs: [String] = []

  func allows(clientID: String) -> Bool { OIDCAccess.allows(allowedClientIDs, clientID) }

  static let verificationTTL: Field<TimeSpan> = .duration(
    "verification_ttl", "How long a key remains published after its last use for signing. No token lives longer.")
  private static let algorithm: Field<String> = Field.string(
    "algorithm",
    """
    The algorithm of the signatures: RS256 (default), RS384, RS512, ES256, ES384, ES512 or EdDSA. A new one \
    replaces both key pairs.
    """
  )
  .offering(JWSAlgorithm.forSigning.map(\.rawValue))

  static let schema: RecordSchema<NamedKey> = RecordSchema("a key for identity tokens") { key in
    key.field(
      \.rules.rotationPeriod, "rotation_period",
      """
      How often the signing key changes. The old private key is then deleted. The next public key is published in \
      advance, for services that cache keys.
      """
    )
    .stored(as: "rotation").essential()
    key.field(\.rules.verificationTTL, verificationTTL).stored(as: "verification").essential()
    key.field(\.algorithm, algorithm, parse: signingAlgorithm).essential()
    key.field(
      \.allowedClientIDs, "allowed_client_ids",
      "The client ids of roles and clients that can use the key. `*` allows all."
    ).distinct().stored(as: "clients")
  }

  private static func signingAlgorithm(_ name: String) throws -> JWSAlgorithm {
    guard let algorithm = JWSAlgorithm.forSigning.first(where: { $0.rawValue == name }) else {
      throw EngineError.invalid("unknown signing algorithm \"\(name)\"")
    }
    return algorithm
  }
}

extension JWSAlgorithm: Choice {}

/// Lists of ids, in which `*` matches all.
enum OIDCAccess {
  static let wildcard = "*"

  static func allows(_ list: [String], _ id: String) -> Bool { list.contains(wildcard) || list.contains(id) }
}
