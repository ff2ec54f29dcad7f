internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

struct AppManifestsCommand: Command {
  let words = ["app", "manifests"]
  let synopsis = "Print the Kubernetes objects that fit an application"
  let usage = "NAME [FOLDER | FILE...]"
  let details = """
    Prints the ServiceAccount, and the resources with which the operator keeps the application's
    secrets in Secrets. A comment at the end has the lines for the pod template. Needs no server.

        $ coffer app manifests billing | kubectl apply -f -

    With -delivery=injector, it prints the ServiceAccount, and the annotations with which an agent
    writes the secrets into files in /vault/secrets.
    """
  let arity = Arity.atLeast(1)
  let argumentKinds: [ArgumentKind] = [.word([]), .file]
  let sharedFlags: SharedFlags = []
  private let delivery = Flag<String>(
    "delivery", default: "operator", "Who delivers the secrets: operator or injector.")
  private let namespace = Flag<String>("namespace", "The namespace. By default, all that the application names.")
  private let account = Flag<String>(
    "service-account", "The ServiceAccount. By default, the first that the application names.")
  private let deployment = Flag<String>("restart", "A Deployment that the operator restarts when a Secret changes.")
  var flags: [any AnyFlag] { [ConfigurationFolder.variable, delivery, namespace, account, deployment] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let usesOperator = call[delivery] == "operator"
    guard usesOperator || call[delivery] == "injector" else { throw .local("-delivery must be operator or injector") }
    guard usesOperator || !call.isSet(deployment) else { throw .local("-restart needs -delivery=operator") }
    let manifests = try manifests(call)
    for namespace in manifests.namespaces {
      let resources = usesOperator ? manifests.resources(in: namespace, restarting: call[deployment]) : []
      for object in [manifests.serviceAccount(in: namespace)] + resources {
        call.environment.writeOutput(Array(("---\n" + YAMLWriter.text(object)).utf8))
      }
    }
    call.print("# Add this to the pod template of the application:")
    let template = YAMLWriter.text(usesOperator ? manifests.templateWithSecrets : manifests.templateWithAgent)
    for line in template.utf8.split(separator: UInt8(ascii: "\n")) { call.print("#   \(Substring(line))") }
  }

  private func manifests(_ call: Invocation) throws(CommandFailure) -> ApplicationManifests {
    let declared = try ConfigurationFolder.read(call, Array(call.arguments.dropFirst()))
    guard let (app, part) = declared.application(at: call.argument(0)) else {
      throw declared.unknownApplication(call.argument(0))
    }
    do throws(ConfigurationFileError) {
      return try ApplicationManifests(app, in: part, namespace: call[namespace], account: call[account])
    } catch { throw .local("There are no manifests for \"\(app.name)\": \(error)") }
  }
}
