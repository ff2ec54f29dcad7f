internal import HCL
package import JSONText
internal import Primitives

/// The objects of Kubernetes with which the pods of an application get its secrets.
package struct ApplicationManifests {
  /// A secret that the application's policy can read.
  private struct Source {
    /// The end of the names of its resource and its file.
    let label: String
    let mount: String
    let path: String
    var isDatabase = false
  }

  package let namespaces: [String]
  private let account: String
  /// The application's name as Kubernetes accepts it.
  private let name: String
  private let role: ConfigurationObject
  private let sources: [Source]

  /// - Parameters:
  ///   - namespace: empty for all that the application names.
  ///   - account: empty for the first ServiceAccount that it names.
  package init(
    _ app: Application, in declared: DeclaredConfiguration, namespace: String, account: String
  ) throws(ConfigurationFileError) {
    guard let role = declared.objects.first(where: { $0.app == app.name && $0.kind.name == "kubernetes_role" }) else {
      throw ConfigurationFileError("it has no service_accounts, so no pod can log in", at: app.position)
    }
    self.role = role
    name = Self.objectName(app.name)
    namespaces = try Self.choose(namespace, among: app.namespaces, flag: "namespace")
    self.account = try Self.choose(account, among: app.serviceAccounts, flag: "service-account").first ?? ""
    sources = Self.sources(app, declared.defaults)
    var labels: StringSet = []
    if let repeated = sources.first(where: { !labels.insert($0.label).inserted }) {
      throw ConfigurationFileError("two of its secrets would have the name \"\(repeated.label)\"", at: app.position)
    }
  }

  /// Never empty.
  private static func choose(
    _ wanted: String, among patterns: [String], flag: String
  ) throws(ConfigurationFileError) -> [String] {
    let list = patterns.joined(separator: ", ")
    if !wanted.isEmpty, !patterns.contains(where: { Glob.matches($0, wanted) }) {
      throw ConfigurationFileError("its role does not admit -\(flag)=\(wanted), only \(list)")
    }
    let names = wanted.isEmpty ? patterns.filter { !$0.utf8.contains(UInt8(ascii: "*")) } : [wanted]
    if names.isEmpty { throw ConfigurationFileError("its role admits \(list). Choose one with -\(flag)") }
    if let invalid = names.first(where: { $0 != objectName($0) }) {
      throw ConfigurationFileError("Kubernetes does not allow \(HCLText.quoted(invalid)) as the name of a \(flag)")
    }
    return names
  }

  private static func sources(_ app: Application, _ defaults: ApplicationDefaults) -> [Source] {
    func shared(_ owner: String, _ name: String, label: String) -> Source {
      Source(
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
        Source(
          label: "database", mount: defaults.value("database_mount", app.name),
          path: "creds/" + defaults.value("database_role", app.name), isDatabase: true))
    }
    // Pods would wait for a secret that nobody writes.
    let mount = defaults.value("kv_mount", app.name)
    if (sources.isEmpty && app.secrets.isEmpty) || !app.values.keys.isEmpty {
      sources.insert(Source(label: "config", mount: mount, path: defaults.value("kv_path", app.name)), at: 0)
    }
    let names = app.secrets.map { objectName(String($0.path.split(separator: "/").last ?? "")) }
    let taken = sources.map(\.label) + names
    return sources
      + zip(app.secrets, names).map { secret, name in
        Source(label: taken.count { $0 == name } == 1 ? name : objectName(secret.path), mount: mount, path: secret.path)
      }
  }

  /// Lower-case letters, digits, and dots and dashes between them.
  static func objectName(_ text: String) -> String {
    func isWord(_ byte: UInt8) -> Bool { (0x61...0x7A).contains(byte) || byte.isASCIIDigit }
    var bytes = text.lowercased().utf8.map { isWord($0) || $0 == UInt8(ascii: ".") ? $0 : UInt8(ascii: "-") }
      .drop { !isWord($0) }
    while let last = bytes.last, !isWord(last) { bytes.removeLast() }
    return String(decoding: bytes, as: UTF8.self)
  }

  private var audience: JSONValue { role.fields["audience"] ?? "" }

  private func secretName(_ source: Source) -> JSONValue { .string(Self.secretName(source, of: name)) }

  private static func secretName(_ source: Source, of app: String) -> String {
    source.label == "config" ? objectName(app) : "\(objectName(app))-\(source.label)"
  }

  /// Refuses a Secret that another application would write, too, as `shop` with the secret `api` beside `shop-api`. The
  /// pods of one would get the values of the other.
  package func checkSecretNames(of app: Application, in declared: DeclaredConfiguration) throws(ConfigurationFileError)
  {
    let own = StringSet(sources.map { Self.secretName($0, of: name) })
    for other in declared.applications where other.name != app.name && !other.serviceAccounts.isEmpty {
      let names = Self.sources(other, declared.defaults).map { Self.secretName($0, of: other.name) }
      guard let secret = names.first(where: own.contains),
        let namespace = namespaces.first(where: { name in other.namespaces.contains { Glob.matches($0, name) } })
      else { continue }
      throw ConfigurationFileError(
        "the application \"\(other.name)\" has the Secret \(namespace)/\(secret), too. Rename one of the secrets",
        at: app.position)
    }
  }

  package func serviceAccount(in namespace: String) -> JSONValue {
    [
      "apiVersion": "v1", "kind": "ServiceAccount",
      "metadata": ["name": .string(account), "namespace": .string(namespace)],
    ]
  }

  // MARK: For the operator

  /// - Parameters:
  ///   - workloads: restart when a Secret changes.
  ///   - restartsOutdated: so do all others whose pods have the old values.
  package func resources(
    in namespace: String, restarting workloads: [RestartedWorkload], restartsOutdated: Bool
  ) -> [JSONValue] {
    func resource(_ kind: JSONValue, _ name: JSONValue, _ spec: JSONObject) -> JSONValue {
      var metadata: JSONObject = ["name": name, "namespace": .string(namespace)]
      if restartsOutdated, kind != "VaultAuth" { metadata["annotations"] = ["coffer.dev/rollout-restart": "true"] }
      return [
        "apiVersion": "secrets.hashicorp.com/v1beta1", "kind": kind, "metadata": .object(metadata),
        "spec": .object(spec),
      ]
    }
    var login: JSONObject = [
      "method": "kubernetes", "mount": .string(role.mount),
      "kubernetes": ["role": .string(role.name), "serviceAccount": .string(account), "audiences": [audience]],
    ]
    if !role.namespace.isEmpty { login["namespace"] = .string(role.namespace.trimming("/")) }
    let secrets = sources.map { source -> JSONValue in
      var spec: JSONObject = [
        "vaultAuthRef": .string(name), "mount": .string(source.mount), "path": .string(source.path),
        // With `envFrom`, `_raw` would put all values into one more variable.
        "destination": ["name": secretName(source), "create": true, "transformation": ["excludeRaw": true]],
      ]
      if !workloads.isEmpty { spec["rolloutRestartTargets"] = .array(workloads.map(\.json)) }
      if source.isDatabase { return resource("VaultDynamicSecret", secretName(source), spec) }
      spec["type"] = "kv-v2"
      spec["refreshAfter"] = "5m"
      return resource("VaultStaticSecret", secretName(source), spec)
    }
    return [resource("VaultAuth", .string(name), login)] + secrets
  }

  /// What a pod template needs to get the Secrets of `resources` as environment variables.
  package var templateWithSecrets: JSONValue {
    let references = sources.map { source -> JSONValue in
      var reference: JSONObject = ["secretRef": ["name": secretName(source)]]
      if source.isDatabase { reference["prefix"] = "DATABASE_" }
      return .object(reference)
    }
    return [
      "spec": [
        "serviceAccountName": .string(account), "containers": [["name": .string(name), "envFrom": .array(references)]],
      ]
    ]
  }

  // MARK: For the injector

  /// What a pod template needs to get each secret as a file in JSON.
  package var templateWithAgent: JSONValue {
    var annotations = JSONObject()
    func annotate(_ name: String, _ value: JSONValue) { annotations["vault.hashicorp.com/\(name)"] = value }
    annotate("agent-inject", "true")
    annotate("auth-path", .string("auth/\(role.mount)"))
    if !role.namespace.isEmpty { annotate("namespace", .string(role.namespace.trimming("/"))) }
    annotate("role", .string(role.name))
    annotate("agent-service-account-token-audience", audience)
    for source in sources {
      let path = source.isDatabase ? "\(source.mount)/\(source.path)" : "\(source.mount)/data/\(source.path)"
      let values = source.isDatabase ? ".Data" : ".Data.data"
      annotate("agent-inject-secret-\(source.label).json", .string(path))
      annotate(
        "agent-inject-template-\(source.label).json",
        .string("{{ with secret \(JSONText(JSONValue.string(path)).string) }}{{ \(values) | toJSON }}{{ end }}"))
    }
    return ["metadata": ["annotations": .object(annotations)], "spec": ["serviceAccountName": .string(account)]]
  }
}
