internal import Primitives

/// A secret that the pods of an application get.
struct ManifestSource {
  enum Kind {
    case stored
    case databaseLogin(ttl: TimeSpan)
    case staticLogin
    case certificate(ApplicationCertificate, role: String)
  }

  /// The end of the names of its resource and its file.
  let label: String
  let mount: String
  /// Below the mount. That of a stored secret lacks `data/`.
  let path: String
  var kind: Kind = .stored

  /// For its environment variables. Each login has the same keys.
  var prefix: String? {
    switch kind {
    case .databaseLogin, .staticLogin: label.uppercased().replacing("-", with: "_") + "_"
    case .stored, .certificate: nil
    }
  }

  var isCertificate: Bool { if case .certificate = kind { true } else { false } }
  var isStored: Bool { if case .stored = kind { true } else { false } }

  static func all(of app: Application, _ defaults: ApplicationDefaults) -> [ManifestSource] {
    let objectName = ApplicationManifests.objectName
    func shared(_ owner: String, _ name: String, label: String) -> ManifestSource {
      ManifestSource(
        label: objectName(label), mount: defaults.value("kv_mount", owner),
        path: defaults.value("shared_path", owner, name: name))
    }
    var sources = app.shares.map { shared(app.name, $0.name, label: $0.name) }
    for path in app.reads {
      let parts = path.utf8.split(separator: UInt8(ascii: "/"), maxSplits: 1).map { String(Substring($0)) }
      if let owner = parts.first, let name = parts.last { sources.append(shared(owner, name, label: path)) }
    }
    if !app.database.isEmpty {
      sources.append(
        ManifestSource(
          label: "database", mount: defaults.value("database_mount", app.name),
          path: "creds/" + defaults.value("database_role", app.name), kind: .databaseLogin(ttl: app.loginLifetime.ttl)))
    }
    for role in app.staticRoles {
      let place = defaults.place(of: role, app)
      sources.append(
        ManifestSource(
          label: objectName(role.name), mount: place.mount, path: "static-creds/" + place.name, kind: .staticLogin))
    }
    for certificate in app.certificates {
      let place = defaults.place(of: certificate, app)
      sources.append(
        ManifestSource(
          label: objectName(certificate.name), mount: place.mount, path: "issue/" + place.name,
          kind: .certificate(certificate, role: place.name)))
    }
    // Pods would wait for a secret that nobody writes.
    let mount = defaults.value("kv_mount", app.name)
    if (sources.isEmpty && app.secrets.isEmpty && app.transitKeys.isEmpty) || !app.values.keys.isEmpty {
      sources.insert(ManifestSource(label: "config", mount: mount, path: defaults.value("kv_path", app.name)), at: 0)
    }
    let names = app.secrets.map { objectName(String($0.path.split(separator: "/").last ?? "")) }
    let taken = sources.map(\.label) + names
    return sources
      + zip(app.secrets, names).map { secret, name in
        let label = taken.count { $0 == name } == 1 ? name : objectName(secret.path)
        return ManifestSource(label: label, mount: mount, path: secret.path)
      }
  }
}

extension ApplicationCertificate {
  /// The fields of a request for it.
  var parameters: [(name: String, value: String)] {
    [("common_name", domains.first ?? "")]
      + (domains.count > 1 ? [("alt_names", domains.dropFirst().joined(separator: ","))] : [])
  }
}
