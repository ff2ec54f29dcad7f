internal import EngineAPI
internal import JSONText
internal import Primitives

/// The fields in the write of a role. A role does not store those of the other type, so only the request shows them.
struct RoleRequest: Record {
  private var fields: JSONObject = [:]

  static let schema: RecordSchema<RoleRequest> = RecordSchema("an SSH role") { role in
    role.rule { role, call in role.fields = call.fields }
    func refuse(_ names: [String], with type: String, cure: String) {
      let unset: [JSONValue] = [.null, "", .object([:]), .array([])]
      for name in names {
        role.contradiction(name, "with key_type=\(type)", cure: cure) {
          $0.fields["key_type"]?.stringValue == type && !unset.contains($0.fields[name] ?? .null)
        }
      }
    }
    refuse(
      ["cidr_list", "exclude_cidr_list"], with: "ca",
      cure: "remove it. To limit the clients, put source-address into default_critical_options")
    refuse(
      [
        "allowed_domains", "allowed_critical_options", "default_critical_options", "allowed_extensions",
        "default_extensions", "allowed_user_key_lengths",
      ], with: "otp", cure: "remove it, or set key_type=ca")
  }
}
