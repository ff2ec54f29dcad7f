internal import EngineAPI
internal import JSONText
internal import Primitives

/// An issuer or key has up to three references: its ID, its name and `default`. A `deny` for one applies to all.
extension PKIMount {
  /// For routes that begin with `issuer/{issuer_ref}`.
  func pathsOfIssuer(_ call: Call) throws -> [String] {
    let reference = call.capture("issuer_ref")
    if reference.isEmpty { return [] }
    return try paths(ofIssuer: reference, String(call.path.dropFirst("issuer/".utf8.count + reference.utf8.count)))
  }

  /// For `root/ACTION` and `issuer/{issuer_ref}/ACTION`.
  func pathsOfSigner(_ call: Call, _ action: String) throws -> [String] {
    let reference = call.captures["issuer_ref"] ?? "default"
    let isDefault = try authorities().references(ofIssuer: reference).contains("default")
    return try paths(ofIssuer: reference, "/" + action) + (isDefault ? ["root/" + action] : [])
  }

  /// For `ACTION/{role}` and `issuer/{issuer_ref}/ACTION/{role}`, also without a role.
  func pathsOfRole(_ call: Call, _ action: String) throws -> [String] {
    let name = call.capture("role")
    let path = name.isEmpty ? action : action + "/" + name
    if let reference = call.captures["issuer_ref"] { return try paths(ofIssuer: reference, "/" + path) + [path] }
    let issuer = name.isEmpty ? nil : try roles[name].get()?.issuer
    let others = try paths(ofIssuer: issuer ?? "default", "/" + path)
    // Policies often deny all issuers, so that only roles choose them. No issuer can be reached by the name `-`.
    if !name.isEmpty, try call.origin.denies(.update, call.mountPoint + "issuer/-/" + path) {
      return try call.withFactors(others) + [path]
    }
    return others + [path]
  }

  /// With a role, `sign-verbatim` signs the same names as without one.
  func pathsOfVerbatimSigning(_ call: Call) throws -> [String] {
    let paths = try pathsOfRole(call, "sign-verbatim")
    let role = call.capture("role")
    if role.isEmpty { return paths }
    let issuer = try call.captures["issuer_ref"] ?? roles[role].get()?.issuer ?? "default"
    return try paths + call.withFactors(self.paths(ofIssuer: issuer, "/sign-verbatim") + ["sign-verbatim"])
  }

  func paths(ofIssuer reference: String, _ rest: String = "") throws -> [String] {
    try authorities().references(ofIssuer: reference).map { "issuer/" + $0 + rest }
  }

  func paths(ofKey reference: String) throws -> [String] {
    let authorities = try authorities()
    guard let key = authorities.findKey(reference) else { return [] }
    return [key.id, key.name, key.id == authorities.defaultKey ? "default" : ""].filter { !$0.isEmpty }.map {
      "key/" + $0
    }
  }

  /// For routes that generate a key, or use the one in `key_ref`.
  func pathsOfExistingKey(_ call: Call) throws -> [String] {
    guard call.captures["exported"] ?? "existing" == "existing" else { return [] }
    return try paths(ofKey: try call[AuthorityFields.key] ?? "default")
  }

  func pathsOfAllAuthorities() throws -> [String] {
    let authorities = try authorities()
    return try authorities.issuers.flatMap { try paths(ofIssuer: $0.id) }
      + authorities.keys.flatMap { try paths(ofKey: $0.id) }
  }

  /// The issuer in the path, or else the default. Only the path can choose one, because policies grant paths.
  /// - Throws: if the body names another issuer.
  func issuerInPath(_ call: Call) throws -> String {
    if let reference = call.captures["issuer_ref"] { return reference }
    let named = try call[IssueFields.issuer] ?? ""
    guard try named.isEmpty || authorities().references(ofIssuer: named).contains("default") else {
      throw EngineError.invalid("this path uses the default issuer: name another one in the path, as issuer/\(named)/…")
    }
    return "default"
  }
}

extension Authorities {
  fileprivate func references(ofIssuer reference: String) -> [String] {
    guard let issuer = findIssuer(reference) else { return [reference] }
    return [issuer.id, issuer.name, issuer.id == defaultIssuer ? "default" : ""].filter { !$0.isEmpty }
  }
}

extension [RoutePattern] {
  /// Makes one route for each name of an action.
  func routes(_ make: (_ pattern: RoutePattern, _ otherNames: [RoutePattern]) -> Route<PKIMount>) -> [Route<PKIMount>] {
    map { pattern in make(pattern, filter { $0 != pattern }) }
  }
}
