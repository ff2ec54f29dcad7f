internal import JSONText
internal import Primitives

/// What the fields of a write to a role or user mean for access. A field that is not listed here is a gap.
struct LoginFields {
  /// The preview follows them itself.
  private static let policyFields: StringSet = ["policies", "token_policies", "value", "token_no_default_policy"]
  /// They change neither who can log in nor the policies of a login.
  private static let harmless: StringSet = [
    "token_ttl", "token_max_ttl", "token_explicit_max_ttl", "token_period", "token_num_uses", "token_type", "ttl",
    "max_ttl", "period", "num_uses", "secret_id_ttl", "secret_id_num_uses", "password", "description", "display_name",
    "verbose_oidc_logging", "renewable", "path_suffix",
  ]
  /// Beside those that begin with `bound_`, they say who can log in.
  private static let otherBounds: StringSet = [
    "token_bound_cidrs", "secret_id_bound_cidrs", "bind_secret_id", "audience", "requester_groups", "certificate",
    "allowed_common_names", "allowed_dns_sans", "allowed_email_sans", "allowed_uri_sans",
    "allowed_organizational_units",
  ]
  /// With them, even a new role gives more than its own policies.
  private static let leadingToOthers: StringSet = ["groups", "groups_claim", "allowed_entity_aliases"]

  private(set) var admitsMore: Bool = false
  private(set) var admitsFewer: Bool = false
  private(set) var uncompared: [String] = []

  /// - Parameter stored: nil for a new object.
  init(_ data: JSONObject, stored: JSONObject?) {
    for name in data.names where !Self.policyFields.contains(name) && !Self.harmless.contains(name) {
      guard data.changes(name, of: stored ?? [:]) else { continue }
      guard let stored else {
        if Self.leadingToOthers.contains(name) { uncompared.append(name) }
        continue
      }
      if name.hasPrefix("bound_") || Self.otherBounds.contains(name) {
        compare(bound: name, stored, data)
      } else {
        uncompared.append(name)
      }
    }
  }

  /// A bound is narrower only if it is a list, and the old one admits each of its entries.
  private mutating func compare(bound name: String, _ stored: JSONObject, _ data: JSONObject) {
    guard stored[name]?.arrayValue != nil else {
      admitsMore = true
      return
    }
    let old = stored.texts(name)
    let new = data.texts(name)
    let isKubernetes = ["bound_service_account_names", "bound_service_account_namespaces"].contains(name)
    func covers(_ wide: [String], _ narrow: [String]) -> Bool {
      if isKubernetes || name == "requester_groups" {
        return narrow.allSatisfy { one in wide.contains { isKubernetes ? Glob.matches($0, one) : $0 == one } }
      }
      // Elsewhere, an empty list admits everybody.
      return wide.isEmpty || !narrow.isEmpty && StringSet(wide).isSuperset(of: StringSet(narrow))
    }
    if !covers(old, new) { admitsMore = true }
    if !covers(new, old) { admitsFewer = true }
  }
}

extension JSONObject {
  /// Whether the field has another value than in the stored object. An absent value is like an empty one.
  func changes(_ name: String, of stored: JSONObject) -> Bool {
    func isEmpty(_ value: JSONValue?) -> Bool {
      guard let value, !value.isNull, value != false else { return true }
      return value.stringValue?.isEmpty ?? value.arrayValue?.isEmpty ?? value.objectValue?.isEmpty ?? false
    }
    guard let new = self[name], !new.isNull else { return false }
    if stored[name]?.arrayValue != nil { return StringSet(texts(name)) != StringSet(stored.texts(name)) }
    return new != stored[name] && !(isEmpty(new) && isEmpty(stored[name]))
  }
}
