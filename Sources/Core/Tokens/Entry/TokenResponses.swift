package import EngineAPI
package import JSONText
package import Primitives

extension TokenEntry {
  /// The envelope's `auth`, with the members in the order that clients are used to.
  ///
  /// `token` is empty if the caller knows only the accessor.
  package func authObject(token: String, identityPolicies: [String] = []) -> JSONText {
    var w = JSONWriter()
    w.beginObject()
    w.name("client_token")
    w.string(token)
    w.name("accessor")
    w.string(accessor)
    w.name("policies")
    w.strings(PolicyNames.sortedWithoutDuplicates(policies + identityPolicies))
    if !policies.isEmpty {
      w.name("token_policies")
      w.strings(policies)
    }
    if !identityPolicies.isEmpty {
      w.name("identity_policies")
      w.strings(identityPolicies)
    }
    w.name("metadata")
    writeMetadata(to: &w)
    w.name("lease_duration")
    w.int(ttl.seconds)
    w.name("renewable")
    w.bool(renewable)
    w.name("entity_id")
    w.string(entityID)
    w.name("token_type")
    w.string(type.rawValue)
    w.name("orphan")
    w.bool(orphan)
    w.name("mfa_requirement")
    w.null()
    w.name("num_uses")
    w.int(grantedUses)
    w.endObject()
    return JSONText(trusted: w.bytes)
  }

  /// The `data` of a lookup. `id` is empty if the caller knows only the accessor.
  package func lookupObject(
    id: String, in namespace: NamespacePath, now: Timestamp, identityPolicies: [String] = [],
    externalPolicies: JSONObject = [:]
  ) -> JSONObject {
    // Appended without the search for an equal name, because every request for a lookup builds this object.
    var members: [JSONObject.Member] = []
    func add(_ name: String, _ value: JSONValue) { members.append(JSONObject.Member(name: name, value: value)) }
    add("accessor", .string(accessor))
    if !boundCIDRs.isEmpty { add("bound_cidrs", .strings(boundCIDRs)) }
    add("creation_time", .int(creationTime.seconds))
    add("creation_ttl", .int(creationTTL.seconds))
    add("display_name", .string(displayName))
    add("entity_id", .string(entityID))
    add("expire_time", expireTime.map { .string($0.rfc3339) } ?? .null)
    add("explicit_max_ttl", .int(explicitMaxTTL.seconds))
    if !entityID.isEmpty { add("external_namespace_policies", .object(externalPolicies)) }
    add("id", .string(id))
    if !identityPolicies.isEmpty { add("identity_policies", .strings(identityPolicies)) }
    let hasLease = path != Self.rootPath
    if hasLease { add("issue_time", .string(issueTime.rfc3339)) }
    if let lastRenewal {
      add("last_renewal", .string(lastRenewal.rfc3339))
      add("last_renewal_time", .int(lastRenewal.seconds))
    }
    add("meta", metadataValue)
    if !namespace.isRoot { add("namespace_path", namespace.shown) }
    add("num_uses", .int(numberOfUses))
    add("orphan", .bool(orphan))
    add("path", .string(path))
    if period > .zero { add("period", .int(period.seconds)) }
    add("policies", .strings(policies))
    if hasLease { add("renewable", .bool(renewable)) }
    if !role.isEmpty { add("role", .string(role)) }
    add("ttl", .int(expireTime.map { max(0, ($0 - now).seconds) } ?? 0))
    add("type", .string(type.rawValue))
    return JSONObject(members: members)
  }

  func writeMetadata(to writer: inout JSONWriter) {
    guard let metadata else { return writer.null() }
    writer.beginObject()
    for (name, value) in metadata.sorted(by: { $0.key < $1.key }) {
      writer.name(name)
      writer.string(value)
    }
    writer.endObject()
  }

  private var metadataValue: JSONValue {
    guard let metadata else { return .null }
    return .object(JSONObject(metadata.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) }))
  }
}
