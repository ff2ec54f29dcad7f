internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives
internal import YAML

struct AppManifestsCommand: Command {
  let words = ["app", "manifests"]
  let synopsis = "Print the Kubernetes objects that fit an application"
  let usage = "NAME [FOLDER | FILE... | VALUES.yaml...]"
  let details = """
    Prints the ServiceAccount, and the resources with which the operator keeps the application's
    secrets in Secrets. A comment at the end has the lines for the pod template. Needs no server.

        $ coffer app manifests billing | kubectl apply -f -

    If the Helm chart applies your files, name its values instead. Later files override earlier
    ones. A HelmRelease, a HelmChart or an Application with the values in it works, too.

        $ coffer app manifests billing values.yaml > billing.yaml

    When a Secret changes, the operator restarts the workloads whose pods have taken it at their start.
    Name others with -restart. "coffer kubernetes check" tells whether those exist.

    With -delivery=external-secrets, it prints ExternalSecrets with their store and generators, which
    write the same Secrets. These name their server: set -server unless Coffer is the release "coffer"
    in the namespace "coffer", with TLS.

    With -delivery=injector, it prints the ServiceAccount, and the annotations with which an agent
    writes the secrets into files in /vault/secrets.
    """
  let arity = Arity.atLeast(1)
  let argumentKinds: [ArgumentKind] = [.word([]), .file]
  let sharedFlags: SharedFlags = []
  private let delivery = Flag<String>(
    "delivery", default: "operator", "Who delivers the secrets: operator, external-secrets or injector.")
  private let server = Flag<String>(
    "server", default: "https://coffer.coffer.svc:8200", "For external-secrets: the server's address in the cluster.")
  private let namespace = Flag<String>("namespace", "The namespace. By default, all that the application names.")
  private let account = Flag<String>(
    "service-account", "The ServiceAccount. By default, the first that the application names.")
  private let restart = Flag<[String]>(
    "restart",
    """
    A further workload that the operator restarts when a Secret changes, as KIND/NAME: a Deployment, StatefulSet, DaemonSet or \
    argo.Rollout. A name alone is a Deployment. Repeatable.
    """)
  private let restartsOutdated = Flag<Bool>(
    "restart-outdated", default: true, "Let the operator restart the workloads whose pods have old values.")
  var flags: [any AnyFlag] {
    [ConfigurationFolder.variable, delivery, server, namespace, account, restart, restartsOutdated]
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    guard ["operator", "external-secrets", "injector"].contains(call[delivery]) else {
      throw .local("-delivery must be operator, external-secrets or injector")
    }
    let usesOperator = call[delivery] != "injector"
    let isExternal = call[delivery] == "external-secrets"
    guard usesOperator || !call.isSet(restart) else {
      throw .local("-restart needs -delivery=operator or external-secrets")
    }
    guard isExternal || !call.isSet(server) else { throw .local("-server needs -delivery=external-secrets") }
    guard ["http://", "https://"].contains(where: call[server].hasPrefix) else {
      throw .local("-server must begin with https:// or http://")
    }
    var workloads: [RestartedWorkload] = []
    for text in call[restart] where !text.isEmpty {
      guard let workload = RestartedWorkload(text) else {
        throw .local(
          "-restart needs KIND/NAME: Deployment, StatefulSet, DaemonSet or argo.Rollout, and a name in lower case")
      }
      if !workloads.contains(workload) { workloads.append(workload) }
    }
    let manifests = try manifests(call)
    if isExternal, let interval = manifests.generatedLoginInterval, interval < .hours(8) {
      call.warn(
        "An ExternalSecret does not renew a database login, so the pods get a new one every \(interval.goDescription). "
          + "Raise the application's database_ttl.")
    }
    for namespace in manifests.namespaces {
      var resources: [JSONValue] = []
      if isExternal {
        resources = manifests.externalSecrets(
          in: namespace, server: call[server], restarting: workloads, restartsOutdated: call[restartsOutdated])
      } else if usesOperator {
        resources = manifests.resources(in: namespace, restarting: workloads, restartsOutdated: call[restartsOutdated])
      }
      for object in [manifests.serviceAccount(in: namespace)] + resources {
        call.environment.writeOutput(Array(("---\n" + object.yaml).utf8))
      }
    }
    call.print("# Add this to the pod template of the application:")
    let template = (usesOperator ? manifests.templateWithSecrets : manifests.templateWithAgent).yaml
    for line in template.utf8.split(separator: UInt8(ascii: "\n")) { call.print("#   \(Substring(line))") }
    if !manifests.transitKeys.isEmpty {
      let keys = manifests.transitKeys.joined(separator: ", ")
      call.print(PlainText.oneLine("# To use \(keys), it logs in \(manifests.login)."))
    }
  }

  private func manifests(_ call: Invocation) throws(CommandFailure) -> ApplicationManifests {
    let declared = try ConfigurationFolder.read(call, Array(call.arguments.dropFirst()))
    guard let (app, part) = declared.application(at: call.argument(0)) else {
      throw declared.unknownApplication(call.argument(0))
    }
    if part.secrets.contains(where: { $0.app == app.name && $0.mount == "kvv2" }),
      !part.objects.contains(where: { $0.kind.name == "mount" && $0.name == "kvv2" })
    {
      call.warn(
        "The manifests use the mount kvv2, which these files do not declare. The Helm chart's preset has another one: "
          + "with it, name the chart's values instead.")
    }
    do throws(ConfigurationFileError) {
      let manifests = try ApplicationManifests(app, in: part, namespace: call[namespace], account: call[account])
      if call[delivery] != "injector" { try manifests.checkSecretNames(of: app, in: part) }
      return manifests
    } catch { throw .local("There are no manifests for \"\(app.name)\": \(error)") }
  }
}
