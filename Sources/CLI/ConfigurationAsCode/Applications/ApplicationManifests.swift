internal import HCL
package import JSONText
internal import Primitives

/// The objects of Kubernetes with which the pods of an application get its secrets.
package struct ApplicationManifests {
  package let namespaces: [String]
  let account: String
  /// The application's name as Kubernetes accepts it.
  let name: String
  let role: ConfigurationObject
  let sources: [ManifestSource]
  /// The API paths of its transit keys, which pods use by themselves.
  package let transitKeys: [String]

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
    sources = ManifestSource.all(of: app, declared.defaults)
    transitKeys = declared.objects.filter { $0.app == app.name && $0.kind.name == "transit_key" }.map(\.path)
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

  /// Lower-case letters, digits, and dots and dashes between them.
  static func objectName(_ text: String) -> String {
    func isWord(_ byte: UInt8) -> Bool { (0x61...0x7A).contains(byte) || byte.isASCIIDigit }
    var bytes = text.lowercased().utf8.map { isWord($0) || $0 == UInt8(ascii: ".") ? $0 : UInt8(ascii: "-") }
      .drop { !isWord($0) }
    while let last = bytes.last, !isWord(last) { bytes.removeLast() }
    return String(decoding: bytes, as: UTF8.self)
  }

  var audience: JSONValue { role.fields["audience"] ?? "" }

  func secretName(_ source: ManifestSource) -> JSONValue { .string(Self.secretName(source, of: name)) }

  private static func secretName(_ source: ManifestSource, of app: String) -> String {
    source.label == "config" ? objectName(app) : "\(objectName(app))-\(source.label)"
  }

  /// Refuses a Secret that another application would write, too, as `shop` with the secret `api` beside `shop-api`. The
  /// pods of one would get the values of the other.
  package func checkSecretNames(of app: Application, in declared: DeclaredConfiguration) throws(ConfigurationFileError)
  {
    let own = StringSet(sources.map { Self.secretName($0, of: name) })
    for other in declared.applications where other.name != app.name && !other.serviceAccounts.isEmpty {
      let names = ManifestSource.all(of: other, declared.defaults).map { Self.secretName($0, of: other.name) }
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

  static func object(
    _ version: String, _ kind: String, _ name: JSONValue, in namespace: String, annotations: JSONObject = [:],
    _ spec: JSONObject
  ) -> JSONValue {
    var metadata: JSONObject = ["name": name, "namespace": .string(namespace)]
    if !annotations.isEmpty { metadata["annotations"] = .object(annotations) }
    return [
      "apiVersion": .string(version), "kind": .string(kind), "metadata": .object(metadata), "spec": .object(spec),
    ]
  }

  static func annotations(restartsOutdated: Bool) -> JSONObject {
    restartsOutdated ? ["coffer.dev/rollout-restart": "true"] : [:]
  }

  // MARK: For the operator

  /// - Parameters:
  ///   - workloads: restart when a Secret changes.
  ///   - restartsOutdated: so do all others whose pods have the old values.
  package func resources(
    in namespace: String, restarting workloads: [RestartedWorkload], restartsOutdated: Bool
  ) -> [JSONValue] {
    let version = "secrets.hashicorp.com/v1beta1"
    var login: JSONObject = [
      "method": "kubernetes", "mount": .string(role.mount),
      "kubernetes": ["role": .string(role.name), "serviceAccount": .string(account), "audiences": [audience]],
    ]
    if !role.namespace.isEmpty { login["namespace"] = .string(role.namespace.trimming("/")) }
    let secrets = sources.map { source -> JSONValue in
      // With `envFrom`, `_raw` would put all values into one more variable.
      var destination: JSONObject = [
        "name": secretName(source), "create": true, "transformation": ["excludeRaw": true],
      ]
      var spec: JSONObject = ["vaultAuthRef": .string(name), "mount": .string(source.mount)]
      if source.isCertificate { destination["type"] = "kubernetes.io/tls" } else { spec["path"] = .string(source.path) }
      spec["destination"] = .object(destination)
      if !workloads.isEmpty { spec["rolloutRestartTargets"] = .array(workloads.map(\.json)) }
      var kind = "VaultDynamicSecret"
      switch source.kind {
      case .databaseLogin: break
      case .staticLogin: spec["allowStaticCreds"] = true
      case .stored:
        kind = "VaultStaticSecret"
        spec["type"] = "kv-v2"
        spec["refreshAfter"] = "5m"
      case .certificate(let certificate, let role):
        kind = "VaultPKISecret"
        spec["role"] = .string(role)
        spec["commonName"] = certificate.domains.first.map(JSONValue.string)
        if certificate.domains.count > 1 { spec["altNames"] = .strings(Array(certificate.domains.dropFirst())) }
        spec["expiryOffset"] = .string("\(certificate.ttl.seconds / 3)s")
      }
      return Self.object(
        version, kind, secretName(source), in: namespace,
        annotations: Self.annotations(restartsOutdated: restartsOutdated), spec)
    }
    return [Self.object(version, "VaultAuth", .string(name), in: namespace, login)] + secrets
  }

  /// What a pod template needs to get the Secrets: certificates as files, and the others as environment variables.
  package var templateWithSecrets: JSONValue {
    let references = sources.filter { !$0.isCertificate }.map { source -> JSONValue in
      var reference: JSONObject = ["secretRef": ["name": secretName(source)]]
      reference["prefix"] = source.prefix.map(JSONValue.string)
      return .object(reference)
    }
    let certificates = sources.filter(\.isCertificate)
    var container: JSONObject = ["name": .string(name)]
    if !references.isEmpty { container["envFrom"] = .array(references) }
    if !certificates.isEmpty {
      container["volumeMounts"] = .array(
        certificates.map {
          ["name": .string($0.label), "mountPath": .string("/etc/tls/" + $0.label), "readOnly": true]
        })
    }
    var spec: JSONObject = ["serviceAccountName": .string(account), "containers": [.object(container)]]
    if !certificates.isEmpty {
      spec["volumes"] = .array(
        certificates.map { ["name": .string($0.label), "secret": ["secretName": secretName($0)]] })
    }
    return ["spec": .object(spec)]
  }

  /// How pods log in by themselves, as for transit keys.
  package var login: String {
    "at auth/\(role.mount)/login as \(role.name), with a token for the audience \(audience.stringValue ?? "")"
  }

  // MARK: For the injector

  /// What a pod template needs to get each secret as a file: in JSON, or for a certificate with its key in PEM.
  package var templateWithAgent: JSONValue {
    var annotations = JSONObject()
    func annotate(_ name: String, _ value: JSONValue) { annotations["vault.hashicorp.com/\(name)"] = value }
    func quoted(_ text: String) -> String { JSONText(JSONValue.string(text)).string }
    annotate("agent-inject", "true")
    annotate("auth-path", .string("auth/\(role.mount)"))
    if !role.namespace.isEmpty { annotate("namespace", .string(role.namespace.trimming("/"))) }
    annotate("role", .string(role.name))
    annotate("agent-service-account-token-audience", audience)
    for source in sources {
      let path = "\(source.mount)/\(source.isStored ? "data/" : "")\(source.path)"
      let (request, content): (String, String) =
        switch source.kind {
        case .stored: ("secret \(quoted(path))", "{{ .Data.data | toJSON }}")
        case .databaseLogin: ("secret \(quoted(path))", "{{ .Data | toJSON }}")
        // Its `ttl` would change the file at each read.
        case .staticLogin: ("secret \(quoted(path))", #"{{ sprig_pick .Data "username" "password" | toJSON }}"#)
        case .certificate(let certificate, _):
          (
            "pkiCert "
              + ([path] + certificate.parameters.map { "\($0.name)=\($0.value)" }).map(quoted).joined(separator: " "),
            "{{ .Key }}{{ .Cert }}{{ .CA }}"
          )
        }
      let file = source.label + (source.isCertificate ? ".pem" : ".json")
      annotate("agent-inject-secret-\(file)", .string(path))
      annotate("agent-inject-template-\(file)", .string("{{ with \(request) }}\(content){{ end }}"))
    }
    return ["metadata": ["annotations": .object(annotations)], "spec": ["serviceAccountName": .string(account)]]
  }
}
