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
      let summary = counts.isEmpty ? "everything is fine" : counts.joined(separator: ", ")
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
      namespace.isEmpty ? client : client.moved(to: NamespaceHeader.prefix(namespace))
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
    if file == "-" { return call.environment.readInput() }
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
