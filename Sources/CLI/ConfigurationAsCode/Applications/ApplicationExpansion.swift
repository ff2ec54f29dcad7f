internal import Client
internal import FieldCopies
internal import HCL
internal import JSONText
internal import Primitives

/// Turns applications into the objects and secrets that they need.
struct ApplicationExpansion {
  let defaults: ApplicationDefaults
  private let apps: StringMap<Application>
  /// The applications that have a secret or a folder, by its address.
  private var owners: StringMap<[String]> = [:]
  /// With whom an application shares a secret, by `APPLICATION/NAME` and by the secret's address.
  private var readersByName: StringMap<StringSet> = [:]
  private var readersByAddress: StringMap<StringSet> = [:]
  /// With whom an application shares its PostgreSQL role.
  private var roleUsers: StringMap<StringSet> = [:]

  init(_ apps: [Application], _ defaults: ApplicationDefaults) throws(ConfigurationFileError) {
    self.defaults = defaults
    var byName: StringMap<Application> = [:]
    // Other blocks can name an application either way, so no label may be the name of another one.
    var positions: StringMap<FilePosition> = [:]
    for app in apps {
      for name in [app.name, app.label].withoutDuplicates() {
        if let other = positions[name] {
          throw ConfigurationFileError("the application \"\(name)\" is already declared in \(other)", at: app.position)
        }
        positions[name] = app.position
      }
      byName[app.name] = app
    }
    var roles: StringMap<String> = [:]
    for app in apps where !app.database.isEmpty || app.createsRole {
      let own = PostgreSQLRole(name: defaults.value("postgresql_role", app.name))
      for role in ([own] + (app.getsSharedRoles ? [own.withSharedRoles] : [])).map(\.significantName) {
        if let other = roles[role] {
          throw ConfigurationFileError(
            "the applications \"\(other)\" and \"\(app.name)\" have the same PostgreSQL role, \"\(role)\"",
            at: app.position)
        }
        roles[role] = app.name
      }
    }
    self.apps = byName
    for app in apps {
      for address in secrets(app).map(\.address) + folders(app).map(\.address) {
        owners[address, default: []].append(app.name)
      }
      for (name, readers) in app.shares {
        let address = "\(value("kv_mount", app))/\(defaults.value("shared_path", app.name, name: name))"
        readersByName["\(app.name)/\(name)", default: []].formUnion(readers)
        readersByAddress[address, default: []].formUnion(readers)
      }
      roleUsers[app.name] = StringSet(app.sharesRoleWith)
    }
  }

  func objects(_ app: Application) throws(ConfigurationFileError) -> [ConfigurationObject] {
    var objects = [
      try object("policy", name: value("policy", app), ["policy": .string(try policy(app))], app),
      try object("policy", name: value("ops_policy", app), ["policy": .string(opsPolicy(app))], app),
    ]
    if !app.database.isEmpty { objects.append(try databaseRole(app)) }
    if !app.serviceAccounts.isEmpty { objects.append(try kubernetesRole(app)) }
    if !app.repository.isEmpty { objects.append(try pipelineRole(app)) }
    return objects + (try resourceObjects(app))
  }

  func secrets(_ app: Application) -> [ApplicationSecret] {
    func secret(_ path: String, _ values: SecretValues, isFurther: Bool = false) -> ApplicationSecret {
      var secret = ApplicationSecret(
        app: app.name, mount: value("kv_mount", app), path: path, generated: values.generated, entered: values.entered,
        position: app.position, isFurther: isFurther)
      secret.copies = values.copies.map {
        FieldCopy(source: $0.source, target: FieldAddress(secret: secret.address, field: $0.key))
      }
      return secret
    }
    let shared = app.shares.map { secret(defaults.value("shared_path", app.name, name: $0.name), SecretValues()) }
    return [secret(value("kv_path", app), app.values)] + shared
      + app.secrets.map { secret($0.path, $0.values, isFurther: true) }
  }

  func folders(_ app: Application) -> [ApplicationFolder] {
    app.folders.map {
      ApplicationFolder(app: app.name, mount: value("kv_mount", app), path: $0, position: app.position)
    }
  }

  private func sharedSecrets(readBy app: Application) throws(ConfigurationFileError) -> [(mount: String, path: String)]
  {
    var paths: [(mount: String, path: String)] = []
    for path in app.reads {
      let parts = path.utf8.split(separator: UInt8(ascii: "/"), maxSplits: 1).map { String(Substring($0)) }
      guard parts.count == 2, let owner = apps[parts[0]] else {
        throw ConfigurationFileError(
          "\"\(path)\" in \"reads\" is not APPLICATION/NAME of a declared one", at: app.position)
      }
      guard readersByName["\(parts[0])/\(parts[1])"]?.contains(app.name) == true else {
        throw ConfigurationFileError(
          "the application \"\(owner.name)\" does not share \"\(parts[1])\" with \"\(app.name)\"", at: app.position)
      }
      let name = defaults.value("shared_path", owner.name, name: parts[1])
      paths.append((value("kv_mount", owner), name))
    }
    return paths
  }

  /// A rotation runs with an administrator's token, so it must not reach further than its application.
  func rotations(_ app: Application) throws(ConfigurationFileError) -> [DeclaredRotation] {
    let titles = secrets(app).map(\.title)
    let own = StringSet(titles)
    let readable = StringSet(titles + (try sharedSecrets(readBy: app).map { "\($0.mount)/\($0.path)" }))
    return try app.rotations.map { declared throws(ConfigurationFileError) in
      var rotation = declared
      if rotation.secret.isEmpty { rotation.secret = titles.first ?? "" }
      let foreign =
        own.contains(rotation.secret) ? rotation.inputs.first { !readable.contains($0.path) }?.path : rotation.secret
      guard let foreign else { return rotation }
      throw ConfigurationFileError("the application \"\(app.name)\" may not use \(foreign) here", at: rotation.position)
    }
  }

  /// A copy is written with an administrator's token, too. So its source must be no secret of another application, and
  /// no credential of a rotation, unless the application can read that anyway.
  /// - Parameter rotations: by the secrets that authorize them.
  func checkCopies(of app: Application, _ rotations: StringMap<DeclaredRotation>) throws(ConfigurationFileError) {
    for source in secrets(app).flatMap(\.copies).map(\.source.secret) {
      let names = ([source] + ApplicationFolder.addresses(containing: source)).flatMap { owners[$0] ?? [] }
      if names.contains(app.name) || readersByAddress[source]?.contains(app.name) == true { continue }
      if let owner = names.first {
        throw ConfigurationFileError(
          "the application \"\(owner)\" does not share \(source) with \"\(app.name)\"", at: app.position)
      }
      if let rotation = rotations[source] {
        throw ConfigurationFileError(
          "\(source) cannot be copied: it authorizes the rotation \"\(rotation.name)\"", at: app.position)
      }
    }
  }

  private func value(_ setting: String, _ app: Application) -> String { defaults.value(setting, app.name) }

  func object(
    _ kind: String, mount: String = "", name: String, _ fields: JSONObject, _ app: Application
  ) throws(ConfigurationFileError) -> ConfigurationObject {
    guard let kind = ObjectKinds.named(kind) else { throw ConfigurationFileError("unknown kind \(kind)") }
    var object = ConfigurationObject(kind, mount: mount, name: name, fields: fields)
    if kind.builtinNames.contains(name.lowercased()) {
      throw ConfigurationFileError(
        "the application \"\(app.name)\" would replace the built-in \(object.title)", at: app.position)
    }
    object.position = app.position
    object.app = app.name
    return object
  }

  // MARK: Policies

  private func policy(_ app: Application) throws(ConfigurationFileError) -> String {
    var paths = secrets(app).map { "\($0.mount)/data/\($0.path)" }
    if !app.database.isEmpty { paths.append("\(value("database_mount", app))/creds/\(value("database_role", app))") }
    paths += try sharedSecrets(readBy: app).map { "\($0.mount)/data/\($0.path)" }
    // Variables in app_defaults come here, too.
    let resources = try resourceObjects(app).map(\.path)
    if let path = (paths + folders(app).map(\.address) + resources).first(where: Variables.hasPolicySyntax) {
      throw ConfigurationFileError("\(HCLText.quoted(path)) cannot be the path of a secret", at: app.position)
    }
    let below = folders(app).flatMap {
      [("\($0.mount)/data/\($0.path)/*", ["read"]), ("\($0.mount)/metadata/\($0.path)/*", ["list"])]
    }
    return Self.policy(
      paths.map { ($0, ["read"]) } + below + defaults.resourceRules(app), PolicyHeading.reader.text(app.name))
  }

  private func opsPolicy(_ app: Application) -> String {
    var rules: [(String, [String])] = []
    for secret in secrets(app) {
      rules.append(("\(secret.mount)/data/\(secret.path)", ["create", "read", "update", "patch"]))
      rules.append(("\(secret.mount)/metadata/\(secret.path)", ["read"]))
      rules.append(("\(secret.mount)/subkeys/\(secret.path)", ["read"]))
    }
    for folder in folders(app) {
      rules.append(("\(folder.mount)/data/\(folder.path)/*", ["create", "read", "update", "patch"]))
      rules.append(("\(folder.mount)/metadata/\(folder.path)/*", ["read", "list"]))
      rules.append(("\(folder.mount)/subkeys/\(folder.path)/*", ["read"]))
    }
    if let folder = defaults.folder("kv_path", app.name) {
      rules.append(("\(value("kv_mount", app))/metadata/\(folder)/", ["list"]))
    }
    return Self.policy(rules, PolicyHeading.operators.text(app.name))
  }

  private static func policy(_ rules: [(String, [String])], _ heading: String) -> String {
    heading + "\n" + rules.map { RequestRendering.rule(path: $0, $1) + "\n" }.joined()
  }

  // MARK: Roles

  private func databaseRole(_ app: Application) throws(ConfigurationFileError) -> ConfigurationObject {
    var roles: [PostgreSQLRole] = []
    var creations: StringSet = []
    for name in app.grants {
      guard let owner = apps[name] else {
        throw ConfigurationFileError("\"\(name)\" in \"grants\" is not a declared application", at: app.position)
      }
      guard name == app.name || roleUsers[name]?.contains(app.name) == true else {
        throw ConfigurationFileError(
          "the application \"\(name)\" does not share its PostgreSQL role with \"\(app.name)\"", at: app.position)
      }
      let role = PostgreSQLRole(name: value("postgresql_role", owner))
      roles.append(role)
      if owner.createsRole { creations.insert(role.creation) }
    }
    // All applications create roles in the same order, so their logins cannot deadlock.
    var statements = creations.sorted()
    var owner = PostgreSQLRole(name: value("postgresql_role", app))
    if app.getsSharedRoles {
      let beneficiary = app.grants.contains(app.name) ? owner : nil
      owner = owner.withSharedRoles
      statements.append(owner.combination(of: roles, beneficiary: beneficiary))
    }
    let user = "CREATE ROLE \"{{name}}\" WITH LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'"
    if roles.isEmpty {
      statements.append(user + ";")
    } else {
      statements.append("\(user) IN ROLE \(owner.identifier);")
      // What a user creates as itself, the next user cannot use, and it keeps the user from being dropped.
      statements.append("ALTER ROLE \"{{name}}\" SET ROLE \(owner.identifier);")
    }
    return try object(
      "database_role", mount: value("database_mount", app), name: value("database_role", app),
      [
        "db_name": .string(app.database), "creation_statements": .strings(statements),
        "default_ttl": .int(app.loginLifetime.ttl.seconds), "max_ttl": .int(app.loginLifetime.max.seconds),
      ], app)
  }

  private func kubernetesRole(_ app: Application) throws(ConfigurationFileError) -> ConfigurationObject {
    try object(
      "kubernetes_role", mount: value("kubernetes_mount", app), name: value("kubernetes_role", app),
      [
        "bound_service_account_names": .strings(app.serviceAccounts),
        "bound_service_account_namespaces": .strings(app.namespaces),
        "audience": .string(value("kubernetes_audience", app)),
        "token_policies": .strings(([value("policy", app)] + app.policies).withoutDuplicates()),
        "token_ttl": .string(value("token_ttl", app)),
      ], app)
  }

  /// Binds issuer, audience, repository, and a protected branch or environment. Otherwise, pipelines with unreviewed
  /// changes could log in.
  private func pipelineRole(_ app: Application) throws(ConfigurationFileError) -> ConfigurationObject {
    let issuer = value("pipeline_issuer", app)
    let audience = value("pipeline_audience", app)
    guard !issuer.isEmpty, !audience.isEmpty else {
      throw ConfigurationFileError(
        "a pipeline role needs pipeline_issuer and pipeline_audience in app_defaults", at: app.position)
    }
    var claims: JSONObject = ["iss": .string(issuer)]
    let isGitLab = value("pipeline_kind", app) == "gitlab"
    let repositoryClaim = isGitLab ? "project_path" : "repository"
    claims[repositoryClaim] = .string(app.repository)
    if !app.environment.isEmpty {
      claims["environment"] = .string(app.environment)
      if isGitLab { claims["environment_protected"] = "true" }
    } else {
      let branch = app.branch ?? "main"
      claims["ref"] = .string(isGitLab ? branch : "refs/heads/\(branch)")
      if isGitLab { claims["ref_type"] = "branch" }
      if value("pipeline_ref_protected", app) == "true" { claims["ref_protected"] = "true" }
    }
    return try object(
      "jwt_role", mount: value("pipeline_mount", app), name: value("pipeline_role", app),
      [
        "role_type": "jwt", "user_claim": .string(repositoryClaim), "bound_audiences": .strings([audience]),
        "bound_claims": .object(claims), "token_policies": .strings([value("ops_policy", app)]),
        "token_ttl": .string(value("token_ttl", app)),
      ], app)
  }
}
