internal import Agent
internal import Client
internal import CommandFramework
internal import JSONText
internal import ManifestCheck
internal import Primitives

/// `coffer kubernetes check`: tells before a deployment whether workloads will get their secrets.
struct CheckCommand: Command {
  private static let namespace = Flag<String>(
    "for-namespace", default: "default", "The namespace of objects that name none, as for helm install.")
  private static let operatorNamespace = Flag<String>(
    "operator-namespace", default: "coffer", "Where the operator runs. It holds the defaults for VaultAuth.")
  private static let strict = Flag<Bool>(
    "strict", "Also exit with status 2 if a check was skipped, and with 1 if a file has no objects.")

  let words = ["kubernetes", "check"]
  let synopsis = "Check whether the objects of manifests will get their secrets"
  let usage = "FILE…"
  let details = """
    Reads manifests from files, or from standard input for "-". For each VaultStaticSecret,
    VaultDynamicSecret, VaultPKISecret and ExternalSecret, and for each workload with annotations of
    the injector, the server tells whether the role admits the ServiceAccount, whether the policies
    allow the requests, and whether the secrets and their fields exist. Nothing is changed.

        $ helm template . | coffer kubernetes check -
        $ kustomize build . | coffer kubernetes check -for-namespace=shop - platform/stores.yaml

    The role with which you log in must list the Kubernetes roles in kubernetes_check_roles.

    The exit status is 0 if everything is fine, 2 if an object will not get its secrets, and 1 if the
    check was not possible. The last line counts the checks that failed and that were skipped.

    - The check asks VAULT_ADDR, whatever address the manifests name. They need not include
    ServiceAccounts, Secrets or the VaultConnection.
    - Each object is checked in the server namespace of its login.
    - Vault…Secret resources must have only known fields, with valid values. A requested version must
    exist.
    - A VaultStaticSecret needs the fields that its own templates name, except in branches, in
    variables, or with a fallback. {{ .Secrets.host }} needs host, but {{ .Secrets.host | default "db"
    }} does not.
    - For injector templates, the syntax and the requests of all branches are checked, but fields are
    not. So a missing field can stop the agent although the check has passed.
    - A wrong mount or KV version, or a path such as secret/data/data/shop, is reported as such, not as
    a missing rule.
    - Templates must have valid syntax.
    - An object fails if its SecretStore is in another Kubernetes namespace.
    - A store with the operator's own identity gets a warning, unless it is a ClusterSecretStore with
    conditions.
    - A restart target that the manifests lack gets a warning. So does a workload that reads a dynamic
    login as environment variables or by subPath, if nothing restarts it.
    - Warnings do not change the exit status.

    The check skips:

    - PushSecret, ClusterPushSecret and ClusterExternalSecret
    - objects whose store or VaultAuth is not in the manifests
    - logins without a ServiceAccount, such as AppRole
    - logins that name no audience although the role requires one, because only the cluster knows its
    default
    - paths known only in the pod: secret (env "PATH"), template files and agent-configmap
    - server namespaces in which your token may not ask, and pods whose auth-path contains a namespace
    """
  let arity = Arity.atLeast(1)
  let sharedFlags: SharedFlags = [.client, .format]
  let flags: [any AnyFlag] = [namespace, operatorNamespace, strict]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    var manifests = Manifests(defaultNamespace: call[Self.namespace])
    for file in call.arguments {
      let text = try read(file, call)
      let source = file == "-" ? "standard input" : file
      let before = manifests.objects.count
      do throws(Manifests.Unreadable) { try manifests.add(text, from: source) } catch {
        throw .local(error.description)
      }
      // That is what a pipe delivers after its first command has failed.
      if call[Self.strict], manifests.objects.count == before {
        throw .local("The manifests were not checked: \(source) has no objects")
      }
    }
    let client = try call.client()
    let objects: [CheckedObject]
    do throws(APIError) {
      let check = ManifestCheck(
        manifests, operatorNamespace: call[Self.operatorNamespace],
        agentFunctions: StringSet(AgentTemplates.functionNames))
      objects = try check.run { (path, body, namespace) throws(APIError) in
        try Self.ask(client, path, body, in: namespace)
      }
    } catch { throw .local("The manifests were not checked: \(error)") }

    let failures = objects.flatMap(\.findings).count { $0.result == .failed }
    let skips = objects.flatMap(\.findings).count { $0.result == .skipped }
    let isFine = failures == 0 && (skips == 0 || !call[Self.strict])
    if output.isTable {
      for line in Self.lines(objects) { output.line(line) }
      // Pipelines search the output for these words, so they appear only if they apply.
      let counts = [(failures, "failed"), (skips, "skipped")].filter { $0.0 > 0 }.map { "\($0.0) \($0.1)" }
      var summary = counts.isEmpty ? "everything is fine" : counts.joined(separator: ", ")
      let warnings = objects.flatMap(\.findings).count { $0.result == .warning }
      if counts.isEmpty, warnings > 0 { summary += ", apart from \(warnings) warning\(warnings == 1 ? "" : "s")" }
      if !objects.isEmpty { output.line("\(objects.count) object\(objects.count == 1 ? "" : "s"): \(summary)") }
    } else {
      output.structured([
        "ok": .bool(isFine), "failed": .int(failures), "skipped": .int(skips), "objects": .array(objects.map(\.json)),
      ])
    }
    if !isFine { throw CommandFailure(status: 2) }
  }

  /// Nil if the manifests name a namespace in which the token may not ask. They can have objects of several tenants.
  private static func ask(
    _ client: APIClient, _ path: String, _ body: JSONObject, in namespace: String
  ) throws(APIError) -> JSONObject? {
    let asked =
      namespace.isEmpty ? client : client.moved(to: NamespaceSpelling.prefix(namespace))
    let data: JSONObject?
    do throws(APIError) { data = try asked.post(path, body)?.data } catch {
      if namespace.isEmpty { throw error }
      if error.status == 403, error.isFromServer { return nil }
      guard error.code == .unknownNamespace else { throw error }
      return ["admitted": false, "objection": .string("the server has no namespace \(namespace)")]
    }
    guard data?["admitted"]?.boolValue != nil else { throw .malformed("the response is not one of the server") }
    return data
  }

  private func read(_ file: String, _ call: Invocation) throws(CommandFailure) -> [UInt8] {
    if file == "-" { return try call.input() }
    switch call.environment.files.read(file) {
    case .success(let bytes): return bytes
    case .failure(let error): throw .local("\(error)")
    }
  }

  private static func lines(_ objects: [CheckedObject]) -> [String] {
    if objects.isEmpty { return ["The manifests have no objects that need secrets."] }
    return objects.flatMap { object in
      ["\(object.kind) \(object.namespace)/\(object.name)"]
        + object.findings.flatMap { finding in
          let mark = finding.result.rawValue + String(repeating: " ", count: 9 - finding.result.rawValue.count)
          let rule = finding.missingRule.isEmpty ? [] : [String(repeating: " ", count: 11) + finding.missingRule]
          return ["  \(mark)\(finding.text)"] + rule
        }
    }
  }
}
