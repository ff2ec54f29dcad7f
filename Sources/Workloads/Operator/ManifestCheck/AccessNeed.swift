internal import ExternalSecrets
internal import Injector
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions
internal import SecretMemory
internal import VaultSecrets

/// A login with a role of the Kubernetes auth method.
struct AccountLogin: Sendable, Equatable {
  /// Without `auth/`.
  let mount: String
  let role: String
  let account: ObjectName
  /// Empty for the default audience of the cluster.
  let audiences: [String]
  /// In the server. Empty if the manifests name none.
  let namespace: String
}

/// A request that will be sent after a login.
struct AccessNeed: Sendable {
  let login: AccountLogin
  var operation: SecretUse.Operation
  /// The first one with a secret counts.
  var paths: [String]
  var fields: [String] = []
  var isInTemplate = false
  /// Of a secret in version 2 of the KV engine; 0 for the latest.
  var version: Int64 = 0
}

/// What one object of the manifests needs, or why that is not known.
struct ObjectNeeds {
  var needs: [AccessNeed] = []
  var findings: [ManifestFinding] = []
}

/// Finds out what objects need, with the code that serves them later.
struct NeedsReader {
  private static let uncheckedKinds: StringSet = StringSet(ResourceKind.types(.unchecked).map(\.kind))

  private let cluster: ManifestCluster
  private let settings: VaultSecretsSettings
  private let agentFunctions: StringSet

  init(_ objects: [KubernetesObject], operatorNamespace: String, agentFunctions: StringSet) {
    self.agentFunctions = agentFunctions
    cluster = ManifestCluster(objects)
    // Nothing is delivered, so the key is never used.
    settings = VaultSecretsSettings(
      operatorNamespace: operatorNamespace, digestKey: ContentDigestKey(SecretBytes(copying: [0])))
  }

  /// Nil for objects that need no secrets.
  func needs(of object: KubernetesObject) -> ObjectNeeds? {
    if let warning = OwnIdentity.warning(about: object) {
      return ObjectNeeds(findings: [ManifestFinding(.warning, warning)])
    }
    if object.apiVersion.hasPrefix("external-secrets.io/"), Self.uncheckedKinds.contains(object.kind) {
      return ObjectNeeds(findings: [ManifestFinding(.skipped, "objects of this kind are not checked")])
    }
    if object.apiVersion.hasPrefix("secrets.hashicorp.com/") || object.apiVersion.hasPrefix("external-secrets.io/") {
      return resource(object)
    }
    return pods(object)
  }

  private func resource(_ object: KubernetesObject) -> ObjectNeeds? {
    let violations = SchemaCheck.violations(of: object)
    guard violations.isEmpty else { return ObjectNeeds(findings: violations.map { ManifestFinding(.failed, $0) }) }
    let settings = settings
    let result = cluster.run { (attempt) throws(Interruption) in
      try VaultResources.uses(of: object, settings, attempt) + ExternalSecret.uses(of: object, attempt)
    }
    switch result {
    case .success(let uses):
      if uses.isEmpty { return nil }
      var found = ObjectNeeds()
      for use in uses {
        guard let way = Self.way(from: use.login.namespace, to: use.namespace) else {
          let finding = ManifestFinding(
            .failed, "logs in to the server's namespace \(use.login.namespace), and the secret is outside of it")
          if !found.findings.contains(finding) { found.findings.append(finding) }
          continue
        }
        guard let login = Self.login(for: use) else {
          let finding = ManifestFinding(
            .skipped, "logs in with the auth method \(use.login.mount), and only logins of ServiceAccounts are checked")
          if !found.findings.contains(finding) { found.findings.append(finding) }
          continue
        }
        found.needs.append(
          AccessNeed(
            login: login, operation: use.operation, paths: use.paths.map { String(way) + $0 }, fields: use.fields,
            version: use.version)
        )
      }
      return found
    case .failure(let error):
      if let missing = cluster.missing.first, missing.type == .secretStore,
        let other = cluster.otherNamespace(of: missing)
      {
        let text =
          "the manifests have no \(missing). The one in the namespace \(other) serves only that: "
          + "use a ClusterSecretStore, or add one here"
        return ObjectNeeds(findings: [ManifestFinding(.failed, text)])
      }
      // The resource can exist in the cluster already.
      if let missing = cluster.missing.first {
        return ObjectNeeds(findings: [
          ManifestFinding(.skipped, "the manifests have no \(missing): check them together with its file")
        ])
      }
      return ObjectNeeds(findings: [ManifestFinding(.failed, error.description)])
    }
  }

  /// Nil if `target` is neither `home` nor below it.
  private static func way(from home: String, to target: String) -> Substring? {
    ServerRequest.completePath("", in: target).after(prefix: ServerRequest.completePath("", in: home))
  }

  private static func login(for use: SecretUse) -> AccountLogin? {
    let login = use.login
    guard case .jwt(let role, .account(let account, _, let audiences, _)) = login.method else { return nil }
    return AccountLogin(
      mount: login.mount, role: role, account: account, audiences: audiences,
      namespace: login.namespace.isEmpty && !use.namespace.isEmpty ? "root" : login.namespace)
  }

  private func pods(_ object: KubernetesObject) -> ObjectNeeds? {
    do throws(InjectionError) {
      guard let pod = try PodSecrets(.object(object.json)) else {
        return try PodSecrets.obstacle(.object(object.json)).map { ObjectNeeds(findings: [Self.finding($0)]) }
      }
      guard pod.authType == "kubernetes" else {
        return ObjectNeeds(findings: [
          ManifestFinding(.skipped, "logs in with \(pod.authType), and only logins of ServiceAccounts are checked")
        ])
      }
      guard pod.loginNamespace.isEmpty else {
        return ObjectNeeds(findings: [ManifestFinding(.skipped, "auth-path names a namespace of the server")])
      }
      let login = AccountLogin(
        mount: pod.mount, role: pod.role, account: ObjectName(namespace: object.name.namespace, name: pod.account),
        audiences: pod.audiences, namespace: pod.namespace)
      if pod.role.isEmpty {
        return ObjectNeeds(findings: [ManifestFinding(.failed, "the annotation vault.hashicorp.com/role is missing")])
      }
      var found = ObjectNeeds()
      found.findings = pod.templates.flatMap(findings)
      for call in pod.calls {
        let operation: SecretUse.Operation =
          switch call.operation {
          case .read: .read
          case .list: .list
          case .update: .update
          }
        found.needs.append(
          AccessNeed(login: login, operation: operation, paths: [call.path], isInTemplate: true, version: call.version))
      }
      // Pods without a template still log in.
      if found.needs.isEmpty { found.needs.append(AccessNeed(login: login, operation: .read, paths: [])) }
      return found
    } catch { return ObjectNeeds(findings: [ManifestFinding(.failed, error.description)]) }
  }

  private func findings(_ template: PodTemplate) -> [ManifestFinding] {
    let subject = "the template \(template.name)"
    let unknown = template.functions.sorted().filter { !agentFunctions.contains($0) }
    let problems = [template.problem].compactMap(\.self) + unknown.map { "function \"\($0)\" not defined" }
    return problems.map { ManifestFinding(.failed, "the agent will refuse \(subject): \($0)") }
      + [template.gap].compactMap(\.self).map { ManifestFinding(.skipped, "\(subject) \($0)") }
  }

  private static func finding(_ obstacle: PodSecrets.Obstacle) -> ManifestFinding {
    switch obstacle {
    case .ownConfiguration: ManifestFinding(.skipped, "the agent's configuration is in a ConfigMap")
    case .misplacedAnnotations:
      ManifestFinding(.failed, "the annotations of the injector have no effect here: they belong to the pods' template")
    }
  }
}
