package import EngineAPI
internal import JSONText
package import Primitives

/// A named set of rules for new tokens.
package struct TokenRole: Sendable, Equatable {
  /// The type of new tokens. With `service` and `batch`, a request cannot choose another one.
  package enum Kind: String, Choice {
    case service, batch
    case defaultService = "default-service"
    case defaultBatch = "default-batch"

    package init?(api text: String) {
      switch text {
      case "", "default", "default-service": self = .defaultService
      default: self.init(rawValue: text)
      }
    }
  }

  /// A field with a deprecated name. Responses contain the deprecated field until a client sets the new one.
  package struct Renamed<Value: Sendable & Equatable>: Sendable, Equatable {
    package var value: Value
    package var old: Value

    package init(_ value: Value) {
      self.value = value
      old = value
    }
  }

  /// Part of the storage key, and not of the record.
  package var name: String
  /// All lists of names are in lower case, sorted and without duplicates.
  package var allowedPolicies: [String] = []
  package var allowedPoliciesGlob: [String] = []
  package var disallowedPolicies: [String] = []
  package var disallowedPoliciesGlob: [String] = []
  /// If not empty, tokens have no other policies, apart from `default`.
  package var tokenPolicies: [String] = []
  /// Nil if it was never set.
  package var allowedEntityAliases: [String]?
  package var orphan = false
  package var renewable = true
  package var pathSuffix = ""
  package var noDefaultPolicy = false
  package var kind = Kind.defaultService
  /// Zero for no limit.
  package var numberOfUses: Int64 = 0
  /// For requests without a TTL; zero for the mount's.
  package var ttl = TimeSpan.zero
  /// Zero for the mount's.
  package var maxTTL = TimeSpan.zero
  package var period = Renamed(TimeSpan.zero)
  package var explicitMaxTTL = Renamed(TimeSpan.zero)
  package var boundCIDRs = Renamed([String]())

  package init(name: String) { self.name = name }

  /// Only such a role gives policies that the maker of a token lacks.
  package var hasAllowedPolicies: Bool { !allowedPolicies.isEmpty || !allowedPoliciesGlob.isEmpty }
  var hasPolicyLists: Bool { hasAllowedPolicies || !disallowedPolicies.isEmpty || !disallowedPoliciesGlob.isEmpty }

  /// The API path in the entries of its tokens.
  var tokenPath: String { "auth/token/create/" + name + (pathSuffix.isEmpty ? "" : "/" + pathSuffix) }

  /// Checks that the role's settings do not contradict each other.
  package func check() throws(EngineError) {
    if maxTTL > .zero, ttl > maxTTL { throw .invalid("'token_ttl' cannot be greater than 'token_max_ttl'") }
    guard kind == .batch else { return }
    let text = "'token_type' cannot be 'batch' when role is set to generate "
    if !orphan { throw .invalid(text + "non-orphan tokens") }
    if period.value > .zero { throw .invalid(text + "periodic tokens") }
    if renewable { throw .invalid(text + "renewable tokens") }
    if explicitMaxTTL.value > .zero { throw .invalid(text + "tokens with an explicit max TTL") }
    if numberOfUses > 0 { throw .invalid(text + "tokens with limited use count") }
  }

  /// Batch tokens are not stored, so nothing could count their uses.
  static let uncountedUses = EngineError.invalid(
    "'token_num_uses' cannot be enforced for batch tokens: use service tokens, or remove the limit")

  package static func lowercased(_ names: [String]) -> [String] {
    StringSet(names.map(PolicyNames.normalized).filter { !$0.isEmpty }).sorted()
  }

  /// Letters, digits and `_`, at least three, with single dots and dashes between them.
  package static func isPathSuffix(_ text: String) -> Bool {
    let bytes = Array(text.utf8)
    let dot = UInt8(ascii: ".")
    guard bytes.count >= 3, let first = bytes.first, let last = bytes.last, isWord(first), isWord(last) else {
      return false
    }
    // Two dots would mean the parent folder.
    guard !zip(bytes, bytes.dropFirst()).contains(where: { $0 == dot && $1 == dot }) else { return false }
    return bytes.allSatisfy { isWord($0) || $0 == UInt8(ascii: "-") || $0 == dot }
  }

  private static func isWord(_ c: UInt8) -> Bool {
    switch c {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"):
      true
    default: false
    }
  }

  package func allows(entityAlias: String) -> Bool {
    let name = PolicyNames.normalized(entityAlias)
    return (allowedEntityAliases ?? []).contains { Glob.matches($0, name) }
  }
}
