internal import CommandFramework
internal import HTTPClient
internal import Handover
internal import KubernetesClient
internal import KubernetesCommands
internal import Primitives
internal import ResourceDefinitions
internal import ServerLogging

/// `coffer kubernetes vso-chart`: the operator and the hooks in the Helm chart of the Vault Secrets Operator.
struct VSOChartCommand: Command {
  let words = ["kubernetes", "vso-chart"]
  let synopsis = "Run the operator in the chart of the Vault Secrets Operator"
  let details = """
    Takes the flags of the Vault Secrets Operator, and serves its resources with the rights that its Helm chart gives.
    In the container image, /vault-secrets-operator and /scripts/upgrade-crds run this command.

    Everywhere else, use "coffer kubernetes operator".

    The hook before "helm upgrade" creates missing CRDs, and adopts the others. The one before "helm
    uninstall" removes the finalizers, but only in the operator's own namespace.
    """
  let sharedFlags: SharedFlags = []
  var flags: [any AnyFlag] { VSOChartOptions.flags }

  func run(_ call: Invocation) throws(CommandFailure) {
    let options = try VSOChartOptions(call)
    let variables = call.environment.variables
    do {
      let access = try ClusterAccess.find(variables: variables)
      let client = APIServerClient(
        access, http: CurlHTTPClient(variables: variables), version: call.environment.version)
      switch options.job {
      case .serve: try serve(options, client, namespace: access.namespace, variables: variables)
      case .upgradeDefinitions: try installDefinitions(client, for: [.vso], adopts: true, report: { call.print($0) })
      case .uninstall:
        // Helm deletes the chart's own resources together with the operator.
        let lines = try FinalizerRemoval(client).run(
          ResourceKind.types(.hasFinalizer, of: .vso), namespace: access.namespace)
        for line in lines { call.print(line) }
      }
    } catch { throw .local("\(error)") }
  }

  private func serve(
    _ options: VSOChartOptions, _ client: APIServerClient, namespace: String, variables: StringMap<String>
  ) throws {
    let log = LogSink(
      format: options.logsJSON ? .json : .standard, level: LogLevel(api: options.logLevel) ?? .info,
      output: LogSink.descriptor(2))
    for warning in options.warnings { log.logger("operator").warn(warning) }
    // The chart gives no rights for definitions and pods. Its hook installs the first, and its pods are this operator.
    var settings = OperatorProcess.Settings(
      account: ObjectName(namespace: namespace, name: OperatorCommand.account.defaultValue),
      addresses: options.addresses, namespaces: [], families: [.vso], installsDefinitions: false,
      createsNamespace: false, excludesRaw: options.excludesRaw, servesInjectedWorkloads: false,
      replacesMissingAgents: false, metricsAddress: options.metricsAddress,
      instance: variables["HOSTNAME"] ?? "operator")
    settings.probeAddress = options.probeAddress
    settings.tenants = options.tenants
    // The lease of the original, so that the two never work at the same time while one image replaces the other.
    settings.lease = ResourceFamily.vso.leaseName
    settings.noticesOtherOperators = false
    settings.keepsTokens = options.keepsTokens
    try OperatorProcess(client: client, http: CurlHTTPClient(variables: variables), settings: settings, log: log).run()
  }
}
