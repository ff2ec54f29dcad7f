internal import JSONText
internal import Primitives

/// The roles and keys behind an application's certificates, static roles and transit keys.
extension ApplicationExpansion {
  func resourceObjects(_ app: Application) throws(ConfigurationFileError) -> [ConfigurationObject] {
    var objects: [ConfigurationObject] = []
    func add(_ kind: String, _ place: ApplicationDefaults.Place, _ fields: JSONObject) throws(ConfigurationFileError) {
      objects.append(try object(kind, mount: place.mount, name: place.name, fields, app))
    }
    for certificate in app.certificates {
      try add("pki_role", defaults.place(of: certificate, app), Self.fields(of: certificate))
    }
    for role in app.staticRoles {
      try add(
        "database_static_role", defaults.place(of: role, app),
        [
          "db_name": .string(role.database), "username": .string(role.username),
          "rotation_period": .int(role.rotationPeriod.seconds),
        ])
    }
    for key in app.transitKeys {
      try add(
        "transit_key", defaults.place(of: key, app),
        ["type": .string(key.type), "auto_rotate_period": .int(key.rotationPeriod.seconds)])
    }
    return objects
  }

  /// A role's defaults admit localhost, wildcards, all IP addresses, and mail addresses as the common name.
  private static func fields(of certificate: ApplicationCertificate) -> JSONObject {
    [
      "allowed_domains": .strings(certificate.domains), "allow_bare_domains": true, "allow_localhost": false,
      "allow_wildcard_certificates": false, "allow_ip_sans": false, "cn_validations": ["hostname"],
      "server_flag": .bool(certificate.usages.contains("server")),
      "client_flag": .bool(certificate.usages.contains("client")), "key_type": .string(certificate.keyType),
      "key_bits": .int(ApplicationCertificate.keyBits[certificate.keyType] ?? 0), "ttl": .int(certificate.ttl.seconds),
      "max_ttl": .int(certificate.ttl.seconds),
    ]
  }
}

extension ApplicationDefaults {
  typealias Place = (mount: String, name: String)

  /// Without `create`, an encryption cannot make a new key in the place of a deleted one.
  func resourceRules(_ app: Application) -> [(String, [String])] {
    let issues = app.certificates.map { place(of: $0, app) }.map { "\($0.mount)/issue/\($0.name)" }
    let logins = app.staticRoles.map { place(of: $0, app) }.map { "\($0.mount)/static-creds/\($0.name)" }
    let uses = app.transitKeys.flatMap { key in
      let (mount, name) = place(of: key, app)
      return key.operations.flatMap { ApplicationTransitKey.paths[$0] ?? [] }.map {
        "\(mount)/" + $0.replacing("%", with: name)
      }
    }
    return logins.map { ($0, ["read"]) } + (issues + uses).map { ($0, ["update"]) }
  }

  func place(of certificate: ApplicationCertificate, _ app: Application) -> Place {
    (value("pki_mount", app.name), value("certificate_role", app.name, name: certificate.name))
  }

  func place(of role: ApplicationStaticRole, _ app: Application) -> Place {
    (value("database_mount", app.name), value("static_role", app.name, name: role.name))
  }

  func place(of key: ApplicationTransitKey, _ app: Application) -> Place {
    (value("transit_mount", app.name), value("transit_key", app.name, name: key.name))
  }
}
