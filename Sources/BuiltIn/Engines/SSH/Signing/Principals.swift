internal import EngineAPI
internal import Primitives
internal import SSHKeys

/// Determines the principals of a certificate and checks that the role allows them.
enum Principals {
  private static let maximumNameBytes = 1024

  static func users(_ requested: String?, _ role: CertificateRole, _ call: Call) throws(EngineError) -> [String] {
    var names = try validated(NameList.split(requested ?? ""))
    if names.isEmpty, !role.users.defaultName.isEmpty {
      // Split the list before rendering its templates, so that the name of an entity cannot add another name.
      for item in NameList.split(role.users.defaultName) {
        names += try NameList.names(
          item, isTemplate: role.users.defaultIsTemplate, allowsCommas: role.users.allowsCommas, call)
      }
      names = try validated(names.withoutDuplicates())
    }
    return try allowed(
      names, by: role.users.allowed, isTemplate: role.users.allowedIsTemplate, role, call, NameList.areSame)
  }

  static func hosts(_ requested: String?, _ role: CertificateRole, _ call: Call) throws(EngineError) -> [String] {
    let names = try validated(NameList.split(requested ?? ""))
    return try allowed(names, by: role.allowedDomains, isTemplate: role.allowedDomainsTemplate, role, call) {
      name, domain in
      (role.allowsBareDomains && NameList.areSame(name, domain))
        || (role.allowsSubdomains && NameList.isSubdomain(name, of: domain))
    }
  }

  private static func allowed(
    _ names: [String], by list: String, isTemplate: Bool, _ role: CertificateRole, _ call: Call,
    _ matches: (_ name: String, _ allowed: String) -> Bool
  ) throws(EngineError) -> [String] {
    if names.isEmpty {
      if role.allowsEmptyPrincipals { return [] }
      // Some programs accept a certificate without principals for every user.
      throw .invalid("empty valid principals not allowed by role")
    }
    if list.trimmingASCIIWhitespace() == "*" { return names }
    if NameList.split(list).isEmpty {
      throw .invalid("role is not configured to allow any principals").ofKind(.principalNotAllowed)
    }
    let allowed = try NameList.allowed(list, isTemplate: isTemplate, allowsCommas: role.users.allowsCommas, call)
    for name in names where !allowed.contains(where: { matches(name, $0) }) {
      throw .invalid("\(name) is not a valid value for valid_principals").ofKind(.principalNotAllowed)
    }
    return names
  }

  private static func validated(_ names: [String]) throws(EngineError) -> [String] {
    guard names.count <= SSHCertificate.maximumPrincipals else {
      throw .invalid("more than \(SSHCertificate.maximumPrincipals) valid_principals")
    }
    for name in names {
      guard name.utf8.count <= maximumNameBytes, name.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else {
        throw .invalid("a name in valid_principals is too long or contains control characters")
      }
    }
    return names
  }
}
