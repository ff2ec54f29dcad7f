internal import EngineAPI
internal import JSONText
internal import NameTemplates
internal import Primitives
internal import StorageAPI

/// How accounts are created on demand.
struct DynamicRole: Sendable, Equatable {
  private static let standardTemplate = "v_{{.DisplayName}}_{{.RoleName}}_{{random 10}}_{{unix_time}}"

  // LDIF templates.
  var creation = ""
  var deletion = ""
  /// Undoes a creation that failed. Empty for `deletion`.
  var rollback = ""
  var usernameTemplate = ""
  /// Zero for the mount's.
  var defaultTTL = TimeSpan.zero
  var maxTTL = TimeSpan.zero

  init() {}

  var object: JSONObject {
    [
      "creation_ldif": .string(creation), "default_ttl": .int(defaultTTL.seconds), "deletion_ldif": .string(deletion),
      "max_ttl": .int(maxTTL.seconds), "rollback_ldif": .string(rollback),
      "username_template": .string(usernameTemplate),
    ]
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let object = (try? JSONText(trusted: bytes).parsed())?.objectValue,
      let creation = object["creation_ldif"]?.stringValue, let deletion = object["deletion_ldif"]?.stringValue
    else { throw StoreError.damaged("an LDAP role cannot be read: write it again or restore a snapshot") }
    self.creation = creation
    self.deletion = deletion
    rollback = object["rollback_ldif"]?.stringValue ?? ""
    usernameTemplate = object["username_template"]?.stringValue ?? ""
    defaultTTL = .seconds(object["default_ttl"]?.int64Value ?? 0)
    maxTTL = .seconds(object["max_ttl"]?.int64Value ?? 0)
  }

  func username(displayName: String, role: String, now: Timestamp, random: RandomSource) throws(EngineError) -> String {
    do throws(TemplateError) {
      return try NameTemplate(usernameTemplate.isEmpty ? Self.standardTemplate : usernameTemplate).render(
        ["DisplayName": displayName, "RoleName": role], now: now, random: random)
    } catch { throw .invalid("invalid username_template: \(error.reason)") }
  }
}
