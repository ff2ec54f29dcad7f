internal import Client
internal import CommandFramework
internal import Commands
internal import KubernetesClient
internal import Primitives

/// `coffer migrate kubernetes`: moves the values of Secrets to a KV engine, and writes what delivers them from there.
struct MigrateKubernetesCommand: Command {
  let words = ["migrate", "kubernetes"]
  let synopsis = "Move the Secrets of a Kubernetes cluster to a KV engine"
  let usage = "KEY [FILE…]"
  let details = """
    Puts the values of each Secret at KEY/NAMESPACE/NAME, and writes a manifest that lets the operator
    deliver the same Secret from there. Without -to, only shows what it would do.

        $ coffer migrate kubernetes secret/
        $ coffer migrate kubernetes -to=manifests secret/

    Reads the cluster of kubectl, or files with its objects:

        $ kubectl get secrets,sealedsecrets -A -o yaml --show-managed-fields > secrets.yaml
        $ coffer migrate kubernetes secret/ secrets.yaml

    The program "sops" decrypts files that SOPS has encrypted. Other encrypted values and placeholders
    in files are refused.

    Copies of a Secret in several namespaces become one secret, if managedFields shows that a program
    copied them, or if you confirm it with -same or -copy-job. An existing secret with other values is
    only changed with -force-values. You can repeat the command after an interruption.

    The exit status is 2 if a secret was not written, because there is one with other values.

    Equal Secrets are merged only if they are copies. Two teams may just have the same default password.
    If their Secrets were merged, each team could read the other's next password. The report lists other
    equal Secrets with the flag that confirms them. For example, -same=shop,web/smtp merges the Secrets
    smtp of shop and web.

    These Secrets are special:
    - of ServiceAccounts, Helm's records, cert-manager, operators: are skipped, because a program
    creates them.
    - of SealedSecrets with -for=eso: an ExternalSecret cannot take them over until you remove
    metadata.ownerReferences.
    - with binary values: these fields are in base64, as the metadata base64_fields says. The resources
    decode them.
    - with the labels app.kubernetes.io/name, managed-by or component: a VaultStaticSecret replaces
    these labels by its own.

    Files are parsed as kubectl parses them. For -for=injector, an export must also contain
    deployments,statefulsets,daemonsets,cronjobs,ingresses,serviceaccounts.
    """
  let arity = Arity.atLeast(1)
  let argumentKinds: [ArgumentKind] = [.secret, .file]
  let sharedFlags: SharedFlags = [.client, .format]

  private let folder = Flag<String>("to", "Write the values to the server, and the manifests to this folder.")
  private let target = Flag<String>(
    "for", default: "vso",
    "What to write: vso (VaultStaticSecrets), eso (ExternalSecrets), or injector (annotations for workloads that read their Secrets as files)."
  )
  private let login = Flag<String>(
    "auth",
    "What the written objects log in with. For vso a VaultAuth (the operator's default), for eso a SecretStore (vault) or ClusterSecretStore/NAME, for injector a role (the name of the ServiceAccount)."
  )
  private let namespaces = Flag<[String]>(
    "from",
    """
    Only these namespaces, separated by commas. By default all but kube-system and coffer, whose Secrets are \
    needed before Coffer runs.
    """)
  private let omitted = Flag<[String]>("skip", "A NAMESPACE or NAMESPACE/NAME to leave out. Repeatable.").protecting
  private let helm = Flag<Bool>(
    "helm",
    """
    Include the Secrets of Helm charts. Helm would write them again, so name them in the chart's values as \
    existing Secrets.
    """)
  private let copyJobs = Flag<[String]>(
    "copy-job",
    """
    A program in managedFields that copies Secrets, and does nothing else with them. Reflector, \
    kubernetes-replicator, Config Syncer and Kyverno are known. Repeatable.
    """)
  private let same = Flag<[String]>(
    "same", "Secrets that are copies, such as shop,web/registry for the Secret registry in two namespaces. Repeatable.")
  private let force = Flag<Bool>("force", "Overwrite existing files with other contents.")
  private let forceValues = Flag<Bool>(
    "force-values", "Overwrite existing secrets with other values, also if they are newer than those in the cluster.")
  private let asIs = Flag<Bool>("as-is", "Store encrypted values and placeholders in files as they are.")
  var flags: [any AnyFlag] {
    [folder, target, login, namespaces, omitted, helm, copyJobs, same, force, forceValues, asIs]
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let delivery = try SecretDelivery(call[target], login: call[login])
    let choices = try choices(call)
    let client = try call.client()
    let root = try KVPath(call, client, mount: "", argument: call.argument(0))
    guard root.isVersioned else { throw .remote("There is no KV engine of version 2 at \(call.argument(0))") }
    let secrets = SecretTransfer(call: call, client: client, root: root)
    let writes = !call[folder].isEmpty
    try call.showPolicy { secrets.require(&$0, writes: writes) }

    let objects = try objects(call, choices, withUsers: delivery.needsWorkloads)
    var migration: SecretMigration
    do throws(ClusterSecret.Invalid) { migration = try SecretMigration(objects, choices) } catch {
      throw .local("Nothing was written: \(error)")
    }
    migration.omit(delivery.omissions(migration.items, objects))
    for found in migration.items.flatMap(\.secrets).compactMap(\.unfinishedValue) {
      // A cluster has the values that its workloads use. A file may still need a program that fills them in.
      guard call.arguments.count == 1 || call[asIs] else {
        throw .local(
          "Nothing was written: \(found). Read the Secret from the cluster, leave it out with -skip, or use -as-is if "
            + "this is its real value")
      }
      call.environment.writeErrorBytes(Array("Note: \(found). It is taken as it is.\n".utf8))
    }

    try root.refuseAPISpelling(ofFolderWith: migration.items.map(\.path), call, client)
    var report = SecretMigrationReport(migration: migration, root: root)
    var delivered: [SecretMigration.Item] = []
    for (index, item) in migration.items.enumerated() {
      call.environment.showProgress(writes ? "Importing" : "Comparing", done: index, of: migration.items.count)
      let state = try writes ? secrets.write(item, overwrites: call[forceValues]) : secrets.state(item)
      report.states.append(state)
      // A manifest would replace the values in the cluster by the others.
      if state != .different { delivered.append(item) }
    }
    if writes {
      let folder = call.environment.expanded(call[folder]).withoutTrailingSlash
      do throws(FileError) {
        report.keptFiles = try delivery.files(delivered, objects, secrets).write(
          to: folder, overwrites: call[force], call.environment.files)
      } catch { throw .local("Error writing the manifests: \(error)") }
      report.folder = folder
      if !client.configuration.namespace.isEmpty {
        call.warn("The login of these manifests must use the server's namespace \(client.configuration.namespace).")
      }
    }
    report.print(output)
    if writes, report.states.contains(.different) { throw CommandFailure(status: 2) }
  }

  private func choices(_ call: Invocation) throws(CommandFailure) -> SecretMigration.Choices {
    var choices = SecretMigration.Choices()
    choices.selection.namespaces = call[namespaces].flatMap { $0.split(separator: ",").map(String.init) }
    choices.selection.omitted = call[omitted]
    choices.selection.includesHelm = call[helm]
    choices.copyJobs = call[copyJobs]
    for text in call[same] {
      guard let copies = ConfirmedCopies(text) else {
        throw .local("Invalid -same: \(text). Write the namespaces and the name, such as shop,web/registry")
      }
      choices.confirmed.append(copies)
    }
    return choices
  }

  private func objects(
    _ call: Invocation, _ choices: SecretMigration.Choices, withUsers: Bool
  ) throws(CommandFailure) -> [KubernetesObject] {
    let environment = call.environment
    if call.arguments.count > 1 {
      var exported = ExportedObjects()
      for file in call.arguments.dropFirst() {
        do throws(FileError) {
          let bytes = try (file == "-" ? environment.readInput() : environment.files.read(file)).get()
          try exported.add(bytes, from: file == "-" ? "standard input" : file) {
            (bytes: [UInt8], format: String) throws(UnreadableImport) -> [UInt8] in
            try SOPSFile.decrypt(bytes, from: format, to: format, environment)
          }
        } catch { throw .local("\(error)") }
      }
      if !exported.otherFiles.isEmpty {
        let text = "There are no Kubernetes objects in \(exported.otherFiles.joined(separator: ", "))"
        if exported.objects.isEmpty { throw .local("\(text). Import other files using coffer migrate file") }
        // The values of a chart often lie between manifests.
        environment.writeErrorBytes(Array("\(text).\n".utf8))
      }
      return exported.objects
    }
    do throws(KubernetesError) {
      let client = APIServerClient(
        try ClusterAccess.find(variables: environment.variables), http: environment.http, version: environment.version)
      return try ClusterObjects(client: client, namespaces: choices.selection.namespaces).read(withUsers: withUsers)
    } catch { throw .remote("Error reading the cluster: \(error)") }
  }
}
