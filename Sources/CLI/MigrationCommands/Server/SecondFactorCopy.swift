internal import JSONText
internal import Primitives

/// Copies the methods for second factors and their enforcements. The API returns none of their secrets, so these logins
/// are refused until people have enrolled again.
struct SecondFactorCopy {
  private static let methods = "identity/mfa/method"
  private static let enforcements = "identity/mfa/login-enforcement"
  let copy: ServerCopy

  func run() throws {
    var existing: StringMap<String> = [:]
    try copy.step {
      for id in try copy.target.names(Self.methods) {
        if let name = try copy.target.read(Self.methods + "/" + id)?["name"]?.stringValue { existing[name] = id }
      }
    }
    try copy.forEach(in: Self.methods) { id, method in
      // A second run finds the method by its name.
      let name = method["name"]?.stringValue.flatMap { $0.isEmpty ? nil : $0 } ?? "copy-of-" + id
      var fields = method.only(
        "issuer", "period", "key_size", "qr_size", "algorithm", "digits", "skew", "max_validation_attempts")
      fields["method_name"] = .string(name)
      if method["type"] == "totp" {
        copy.log.note("the second factor \(name) has no secrets: let people enrol again")
      } else {
        // Without any method, the enforcement could not exist, and logins would need no second factor.
        fields["issuer"] = .string(name)
        copy.log.note(
          "the second factor \(name) (\(method["type"]?.stringValue ?? "")) became a TOTP method: logins that need it "
            + "are refused until people enrol, or you change the enforcement")
      }
      let path = Self.methods + "/totp" + (existing[name].map { "/" + $0 } ?? "")
      let response = try copy.write(path, fields, "methods for second factors")
      copy.ids[id] = existing[name] ?? response?["method_id"]?.stringValue
    }
    try copy.forEach(in: Self.enforcements) { name, record in
      let fields = record.only(
        "mfa_method_ids", "auth_method_accessors", "auth_method_types", "identity_group_ids", "identity_entity_ids")
      try copy.write(Self.enforcements + "/" + name, fields, "enforcements of second factors")
    }
  }
}
