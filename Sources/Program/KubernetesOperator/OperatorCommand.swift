internal import CommandFramework
internal import ExternalSecrets
internal import HTTPClient
internal import KubernetesClient
internal import KubernetesCommands
internal import Primitives
internal import ResourceDefinitions
internal import ServerLogging

/// `coffer kubernetes operator`: keeps Secrets in a cluster in sync with Coffer or Vault servers.
struct OperatorCommand: Command {
  static let address = Flag<[String]>(
    "address", variable: "VAULT_ADDR",
    "URL of a server that may get tokens of ServiceAccounts. Repeatable. \"*\" admits all, which is the default outside of a pod."
  )
  static let namespace = Flag<[String]>(
    "namespace", "Serve only these namespaces, separated by commas. Needs -serve. Stop the original operator first.")
  static let serve = Flag<[String]>(
    "serve", "The resources to serve, separated by commas: vso, eso. By default, both.")
  static let installDefinitions = Flag<Bool>(
    "install-crds",
    "Create missing resource definitions, and upgrade Coffer's own. The operator always does this in a pod.")
  static let operatorNamespace = Flag<String>(
    "operator-namespace", variable: "OPERATOR_NAMESPACE",
    "The operator's own namespace. By default, the pod's, or coffer.")
  static let account = Flag<String>(
    "service-account", default: OwnIdentity.defaultAccount, variable: "OPERATOR_SERVICE_ACCOUNT",
    "The ServiceAccount of stores that name none, in the operator's own namespace. It needs no rights.")
  static let kubeconfig = Flag<String>("kubeconfig", "The kubeconfig file. In a pod, none is necessary.")
  static let context = Flag<String>("context", "The context in the kubeconfig file.")
  static let excludeRaw = Flag<Bool>("exclude-raw", "Leave out the key \"_raw\" in Secrets of VaultStaticSecrets.")
  static let injectedWorkloads = Flag<Bool>(
    "injected-workloads",
    "Look after workloads with agents of the injector: restart them if annotations ask for it, and report refused logins and missing agents."
  )
  static let replaceMissingAgents = Flag<Bool>(
    "replace-missing-agents", "Evict pods that started without their agent. Needs -injected-workloads.")
  static let agentNamespace: Flag<String> = Flag<String>(
    "injector-vault-namespace", variable: "AGENT_INJECT_VAULT_NAMESPACE",
    "For -injected-workloads: the injector's -vault-namespace, in which agents log in unless they name another.")
  static let metricsAddress = Flag<String>(
    "metrics-address", "Address for /metrics, /healthz and /readyz, such as :8080. In a pod, this is the default.")
  static let logLevel = Flag<String>("log-level", default: "info", "Log level: trace, debug, info, warn or error.")
  static let logFormat = Flag<String>("log-format", default: "standard", "Log format: standard or json.")

  let words = ["kubernetes", "operator"]
  let synopsis = "Keep Secrets in a cluster in sync with the server"
  let details = """
    Serves the resources of the Vault Secrets Operator (VaultStaticSecret, VaultDynamicSecret, VaultPKISecret) and of the
    External Secrets Operator (ExternalSecret, PushSecret and their stores), until SIGTERM or SIGINT.

    Install it in a cluster:   coffer kubernetes manifests -address=URL | kubectl apply -f -
    Try it from outside:       KUBECONFIG=FILE coffer kubernetes operator -install-crds
    """
  let sharedFlags: SharedFlags = []
  let flags: [any AnyFlag] =
    [
      address, namespace, serve, installDefinitions, operatorNamespace, account, kubeconfig, context, excludeRaw,
      injectedWorkloads, replaceMissingAgents, agentNamespace, metricsAddress, logLevel, logFormat,
    ] + TenantOptions.flags + DefaultServer.flags

  func run(_ call: Invocation) throws(CommandFailure) {
    let variables = call.environment.variables
    let isInPod =
      variables["KUBERNETES_SERVICE_HOST"] != nil && call[Self.kubeconfig].isEmpty
      && variables["KUBECONFIG"] == nil
    guard let level = LogLevel(api: call[Self.logLevel]) else {
      throw .local("Unknown log level: \(call[Self.logLevel])")
    }
    let log = LogSink(
      format: call[Self.logFormat] == "json" ? .json : .standard, level: level, output: LogSink.descriptor(2))
    let families = try ResourceFamily.parse(call[Self.serve])
    let namespaces = Self.parts(call[Self.namespace])
    if !namespaces.isEmpty && families.isEmpty { throw .local("-namespace needs -serve") }
    if call[Self.replaceMissingAgents] && !call[Self.injectedWorkloads] {
      throw .local("-replace-missing-agents needs -injected-workloads")
    }
    let defaultServer = try DefaultServer(call, trusted: call[Self.address])
    var addresses = call[Self.address]
    if addresses.isEmpty && !isInPod {
      // On a person's own machine, the person decides which manifests to apply.
      addresses = ["*"]
      log.logger("operator").warn("any server gets tokens of ServiceAccounts; -address limits this")
    }
    do {
      let access = try ClusterAccess.find(
        kubeconfig: call[Self.kubeconfig], context: call[Self.context], variables: variables)
      // Outside of a pod, the namespace of the printed manifests, so that never two operators work.
      let defaultNamespace = isInPod ? access.namespace : "coffer"
      let ownNamespace = call[Self.operatorNamespace].isEmpty ? defaultNamespace : call[Self.operatorNamespace]
      let process = OperatorProcess(
        client: APIServerClient(
          access, http: CurlHTTPClient(variables: variables), version: call.environment.version),
        http: CurlHTTPClient(variables: variables),
        settings: OperatorProcess.Settings(
          account: ObjectName(namespace: ownNamespace, name: call[Self.account]), addresses: addresses,
          namespaces: namespaces, families: families,
          installsDefinitions: isInPod || call[Self.installDefinitions], createsNamespace: !isInPod,
          excludesRaw: call[Self.excludeRaw], servesInjectedWorkloads: call[Self.injectedWorkloads],
          replacesMissingAgents: call[Self.replaceMissingAgents], agentNamespace: call[Self.agentNamespace],
          metricsAddress: call[Self.metricsAddress].isEmpty && isInPod ? ":8080" : call[Self.metricsAddress],
          instance: variables["HOSTNAME"] ?? "operator", tenants: TenantOptions(call), defaultServer: defaultServer),
        log: log)
      try process.run()
    } catch { throw .local("\(error)") }
  }

  private static func parts(_ values: [String]) -> [String] {
    values.flatMap { $0.split(separator: ",") }.map { $0.trimmingWhitespace() }.filter { !$0.isEmpty }
  }
}
