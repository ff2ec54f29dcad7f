internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import Primitives

struct ConfigExportCommand: Command {
  let words = ["config", "export"]
  let synopsis = "Write a server's configuration as files"
  let usage = "FOLDER"
  let details = """
    Writes mounts, auth methods, plugins, roles, policies, audit devices, quotas, database connections,
    groups and namespaces as HCL files. "config plan" shows no changes for them. A warning names each
    mount whose contents are not exported, such as the secrets of a KV engine.

        $ coffer config export infrastructure

    Files contain only what is known to be public. They have references to environment variables in
    place of secrets, of addresses with a login or unknown parameters, of an audit device's uri, headers
    and prefix, and of a plugin's own arguments, options and fields. You can replace a reference with
    its value if that is no secret.

    With -format=tofu, the folder gets a module for OpenTofu or Terraform with import blocks, for the
    kinds that the Vault provider has. Let only one of the two manage an object.

        $ coffer config export -format=tofu module

    There are no blocks for KV secrets, TOTP keys, entities, second factors, the key of an SSH CA, CORS
    or audited headers. An object that files cannot declare, such as a group with .. or // in its name,
    becomes a comment, and the exit status is 2. -prune never deletes it.

    The server does not reveal whether some secrets are set, so add their references yourself:
    env of a plugin, client_tls_cert and client_tls_key of the LDAP engine, and aws_session_token and
    google_service_account_key of a snapshot_schedule.

    -format=tofu writes resources for the Vault provider to vault.tf, and import blocks to imports.tf.
    The first tofu apply imports the existing objects. For an empty server, delete imports.tf, and first
    create the entities that are members of groups.

    The command names each object and field that it leaves out. Read this list before you use the module
    for another server:

    - cert_role, oidc_client, oidc_provider, oidc_assignment, oidc_config, roles and libraries of the
    LDAP engine: the provider cannot import them.
    - cert_config, aws_secrets_lease, rabbitmq_lease: the provider has no resource.
    - snapshot_schedule, namespace with its contents, access_role, control_group_config: the export
    writes no resource for them.
    - userpass_user: each update would reset the password.
    - pki_issuer, pki_default_issuer: the provider names issuers by ids, and needs their keys.
    - JWT roles with a comma in a bound claim: the provider would split the claim into alternatives.
    - AWS roles without a policy, role or group; aws_config with only one of sts_endpoint and
    sts_region: the provider refuses them.
    - database connections with a number or boolean that was sent as a string, such as port=6379: the
    provider crashes. Write the field again in JSON.

    References become sensitive variables, such as postgres_main_password. Only new objects get them, so that
    an old password never replaces one from rotate-root. If the provider requires one for an import, any
    value will do. There are two special cases:

    - Each update has to send oidc_client_secret and token_reviewer_jwt. The first tofu apply writes
    them, so give them their real values. These are the only changes in the first plan.
    - The module creates the engines for AWS, RabbitMQ and Kubernetes, but does not update those that
    have a secret (ignore_changes = all). The provider would delete the secret or send an old one. It
    does update their roles.

    "config plan" warns if a .tfstate file in the folder lists a declared object.
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.file]
  private let format = Flag<String>(
    "format", default: "hcl", "Write files for Coffer (\"hcl\") or OpenTofu (\"tofu\").")
  var flags: [any AnyFlag] { [format] }

  func run(_ call: Invocation) throws(CommandFailure) {
    guard ["hcl", "tofu"].contains(call[format]) else {
      throw .local("Invalid format: \(call[format]). Use hcl or tofu")
    }
    let access = call.environment.files
    let folder = call.environment.expanded(call.argument(0))
    // Objects in older files would be declared twice.
    if access.names(folder).contains(where: { $0.hasSuffix(".hcl") || $0.hasSuffix(".tf") || $0 == "policies/" }) {
      throw .local("\(folder) already contains a configuration. Choose another folder, or delete its files")
    }
    let client = try call.client()
    var skipped = SkippedNamespaces()
    let objects = try call.attempt("Error reading the server's configuration") {
      () throws(APIError) in
      try Self.read(client, namespace: "", isRecursive: call[format] == "hcl", skipped: &skipped, warn: call.warn)
    }
    let files: [SourceFile]
    var missing = skipped.list.map { ["the contents of these namespaces: \($0)"] } ?? []
    let home = client.addressesTenant() ? NamespaceSpelling.prefix(client.configuration.namespace) : ""
    if call[format] == "tofu" {
      let module = OpenTofuFiles.files(objects, home: home)
      if !home.isEmpty { call.warn("The module is for \(home): set the namespace of its provider to that") }
      files = module.files
      for title in module.omitted { call.warn("Not exported for OpenTofu: \(title)") }
    } else {
      let export = ExportedFiles(objects, home: home)
      files = export.files
      missing += export.omitted.map(PlainText.oneLine)
    }
    for mount in ExportedFiles.uncoveredMounts(objects) {
      call.warn("Not exported: the contents of \(mount.title)")
    }
    for plugin in objects where plugin.kind.name == "plugin" {
      call.warn("Not exported: env of \(plugin.title), if it has any. The server never returns it")
    }
    do throws(FileError) {
      for file in files {
        let path = "\(folder)/\(file.path)"
        if let slash = path.lastIndex(of: "/") { try access.makeFolder(String(path[..<slash])).get() }
        try access.write(path, Array(file.text.utf8), 0o644).get()
      }
    } catch { throw .local("Error writing the configuration: \(error)") }
    let summary = "Wrote \(files.count) file\(files.count == 1 ? "" : "s") to \(folder)"
    guard missing.isEmpty else { throw .remote("\(summary), but without:" + missing.map { "\n  - \($0)" }.joined()) }
    call.print("Success! \(summary)")
  }

  /// Kinds for which tokens for exports often lack the rights.
  private static let optionalKinds: StringMap<String> = [
    "snapshot_schedule": "schedules of snapshots", "namespace": "namespaces", "access_role": "access roles",
    "control_group_config": "the settings of control groups", "plugin": "plugins",
  ]

  private static func read(
    _ client: APIClient, namespace: String, isRecursive: Bool, skipped: inout SkippedNamespaces,
    warn: (String) -> Void
  ) throws(APIError) -> [ConfigurationObject] {
    func mayFail(_ kind: ObjectKind) -> Bool { kind.isOnlyInRoot || optionalKinds[kind.name] != nil }
    let reader = ServerReader(client, namespace: namespace, unknownPath: .isAbsent)
    let kinds = ObjectKinds.all.filter { namespace.isEmpty || !$0.isOnlyInRoot }
    var objects = try reader.read(kinds.filter { !mayFail($0) }).objects
    for kind in kinds where mayFail(kind) {
      do throws(APIError) { objects += try reader.read([kind]).objects } catch {
        if error.code == .onlyInRootNamespace { continue }
        guard error.status == 403, error.isFromServer, let name = optionalKinds[kind.name] else { throw error }
        let place = namespace.isEmpty ? "" : " in \(namespace)"
        warn("Not exported: \(name)\(place), because the token is not allowed to read them")
      }
    }
    let children = objects.filter { $0.kind.name == "namespace" }
    guard isRecursive, !children.isEmpty else { return objects }
    let locked = try reader.lockedNamespaces()
    for child in children {
      let path: String = namespace + child.name + "/"
      if locked.contains(child.name) {
        skipped.add(locked: path)
        continue
      }
      do throws(APIError) {
        objects += try read(client, namespace: path, isRecursive: true, skipped: &skipped, warn: warn)
      } catch { try skipped.add(path, after: error) }
    }
    return objects
  }
}
