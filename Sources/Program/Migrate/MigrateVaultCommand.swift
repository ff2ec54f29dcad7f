internal import CommandFramework
internal import Glibc
internal import MigrationCommands
internal import Primitives
internal import VaultData
internal import VaultMigration

/// `coffer migrate vault`: converts the data of a HashiCorp Vault into a new data folder.
struct MigrateVaultCommand: Command {
  private static let target = Flag<String>("to", "The new data folder. It must not exist, or be empty.")
  private static let dropped = Flag<[String]>(
    "drop-restriction",
    "Name of a restriction that this program lacks, "
      + "such as a Sentinel policy for paths, to go on without it. Repeatable.")
  private static let droppedKeys = Flag<[String]>(
    "drop-key", "Path of a transit key that this program cannot use, to go on without it. Repeatable.")
  private static let force = Flag<Bool>(
    "force", "With a URL: replace secrets and transit keys that differ on the new server, with all their versions.")

  let words = ["migrate", "vault"]
  let synopsis = "Convert the data of HashiCorp Vault or OpenBao into a new data folder"
  let usage = "[-to=FOLDER] SOURCE"
  let details = """
    Reads a snapshot of a Vault (vault operator raft snapshot save), the file vault.db of a stopped
    node, or the folder of its file storage. SOURCE is only read. It needs the Vault's unseal keys,
    and reads them from the terminal or, one a line, from standard input. The new server is unsealed
    with the same keys, and clients keep their tokens. The data of an OpenBao is converted with its
    namespaces.

        $ coffer migrate vault -to=/var/lib/coffer vault.snap

    Where there is no snapshot, SOURCE can be the URL of a running server. Then the command copies what
    the API returns to the server in VAULT_ADDR. It asks for a token of the source, or takes it from
    SOURCE_TOKEN. Tokens, SecretIDs, passwords and leases cannot be copied this way. It can be
    repeated, and ends with the status 2 if differences remain. It includes all namespaces.

        $ coffer migrate vault https://vault.example.com:8200

    For a Vault that a KMS unseals, name the server's configuration with the same seal:

        $ coffer migrate vault -to=/var/lib/coffer -config=coffer.hcl vault.snap

    After a copy from a URL:

    - KV secrets have the same version numbers, metadata and mount settings. Deleted and destroyed
    versions stay so. The API does not return deleted values, so these versions are empty if you
    undelete them. Timestamps are reset, also for delete_version_after.
    - mounts, roles, token roles, quotas, CORS, audited headers are the same. The report names mounts
    whose settings are not copied, and the passwords that you have to set.
    - entities, groups, auth methods have new IDs and accessors. Templates in policies and roles get the
    new ones.
    - transit keys are copied if they have exportable and allow_plaintext_backup.
    - second factors are enforced as before, but people have to enrol again. Duo, Okta and PingID become
    TOTP methods.
    - identity tokens, OIDC provider have new signing keys. Clients have a new client_id and
    client_secret. Set the issuer of providers again.
    - audit devices are only named in the report, because their files and sockets belong to the old
    machine.

    A repeated copy rewrites policies, roles and identities, and adds missing versions and deletions to
    secrets. It does not tune mounts again, so if you have changed a mount's max_lease_ttl since the
    first copy, change it on both servers. Copying also works from Coffer to Vault.
    """
  let arity = Arity.exactly(1)
  let sharedFlags: SharedFlags = [.client]
  let flags: [any AnyFlag] = [Self.target, ServerCommand.config, Self.dropped, Self.droppedKeys, Self.force]
  let argumentKinds: [ArgumentKind] = [.file]

  func run(_ call: Invocation) throws(CommandFailure) {
    do { try migrate(call) } catch let failure as CommandFailure { throw failure } catch {
      throw .local("Error migrating: \(MigrationFailure.text(error))")
    }
  }

  private func migrate(_ call: Invocation) throws {
    let source = call.argument(0)
    if ParsedURL(source).isHTTP { return try copy(call, from: source) }
    if call[Self.force] { throw CommandFailure.local("-force is only for the copy from a URL") }
    guard !call[Self.target].isEmpty else { throw CommandFailure.local("Must specify the new data folder using -to") }
    let folder = try MigrationFolder(call[Self.target])
    defer { folder.removeLeftovers() }
    let progress = MigrationProgress(call)

    let vault = try VaultSource.open(source, scratch: folder.scratch) { progress.reading($0, of: $1) }
    defer { withExtendedLifetime(vault.lock) {} }
    let keys = try VaultKeys(vault, call)
    let migration = try VaultMigration(keys.vault, engines: Parts.engines)
    if let obstacles = migration.obstacles(droppedRestrictions: call[Self.dropped], droppedKeys: call[Self.droppedKeys])
    {
      throw CommandFailure.local(obstacles)
    }
    for note in migration.neededPrograms { call.warn(note) }

    let report = try folder.convert(migration, keys) { progress.converting($0) }
    call.print("Converted the data of \(migration.program):")
    for line in report.lines { call.print("\(Self.padded(line.count))  \(line.kind)") }
    for note in report.notes { call.print("\nNote: \(note).") }
    call.print(
      "\nThe data is in \(call[Self.target]), and was read back. Start a server with it, and unseal it as before.")
  }

  private func copy(_ call: Invocation, from address: String) throws {
    if call.isSet(Self.target) {
      throw CommandFailure.local("-to is only for a snapshot or a folder. The copy goes to the server in VAULT_ADDR")
    }
    var token = call.environment.variables["SOURCE_TOKEN"] ?? ""
    if token.isEmpty {
      call.environment.writeErrorBytes(Array("Token of \(address) (will be hidden): ".utf8))
      token = call.environment.readLine(true)?.trimmingWhitespace() ?? ""
    }
    try ServerCopy(call, from: address, token: token, replaces: call[Self.force]).run()
  }

  private static func padded(_ count: Int) -> String {
    let text = String(count)
    return String(repeating: " ", count: max(0, 9 - text.utf8.count)) + text
  }
}
