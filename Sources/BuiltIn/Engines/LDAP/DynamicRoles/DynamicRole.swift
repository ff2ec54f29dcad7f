internal import EngineAPI
internal import NameTemplates
internal import Primitives

/// How accounts are created on demand.
struct DynamicRole: Record {
  private static let defaultTemplate = "v_{{.DisplayName}}_{{.RoleName}}_{{random 10}}_{{unix_time}}"

  // LDIF templates.
  var creation = ""
  var deletion = ""
  /// Undoes a creation that failed. Empty for `deletion`.
  var rollback = ""
  var usernameTemplate = ""
  /// Zero for the mount's.
  var defaultTTL = TimeSpan.zero
  var maxTTL = TimeSpan.zero

  static let schema: RecordSchema<DynamicRole> = RecordSchema("an LDAP role", durations: .seconds) { role in
    role.field(
      \.creation, "creation_ldif",
      "LDIF that creates the account, with {{.Username}} and {{.Password}}. Can be in base64."
    ).freeText().adjusted(LDIFTemplate.decoded).required().essential()
    role.field(\.deletion, "deletion_ldif", "LDIF that deletes the account at the end of its lease.")
      .freeText().adjusted(LDIFTemplate.decoded).required().essential()
    role.field(\.rollback, "rollback_ldif", "LDIF that cleans up after a failed creation. Default: deletion_ldif.")
      .freeText().adjusted(LDIFTemplate.decoded)
    role.field(
      \.usernameTemplate, "username_template", "The names of new accounts, with {{.DisplayName}} and {{.RoleName}}."
    ).freeText()
    role.field(\.defaultTTL, "default_ttl", "The initial duration of a lease.")
    role.field(\.maxTTL, "max_ttl", "The maximum duration of a lease, including renewals.")
    role.rule { role, call in try role.checkTemplates(now: call.now) }
  }

  private func checkTemplates(now: Timestamp) throws(EngineError) {
    let templates = [("creation_ldif", creation), ("deletion_ldif", deletion), ("rollback_ldif", rollback)]
    for (name, template) in templates where !template.isEmpty {
      do throws(LDIFTemplate.Invalid) { try LDIFTemplate.check(template) } catch {
        throw .invalid("invalid \(name): \(error.reason)")
      }
    }
    // Errors in fields and arguments appear only when the template is rendered.
    if try username(displayName: "token", role: "role", now: now, random: .seeded(1)).isEmpty {
      throw .invalid("invalid username_template: it generates empty names")
    }
  }

  func username(displayName: String, role: String, now: Timestamp, random: RandomSource) throws(EngineError) -> String {
    do throws(NameTemplateError) {
      return try NameTemplate(usernameTemplate.isEmpty ? Self.defaultTemplate : usernameTemplate).render(
        ["DisplayName": displayName, "RoleName": role], now: now, random: random)
    } catch { throw .invalid("invalid username_template: \(error.reason)") }
  }
}
