internal import Client
internal import CommandFramework
internal import Commands
internal import Primitives

/// `coffer migrate forge`: prints a workflow that writes the secrets of a forge into KV.
struct MigrateForgeCommand: Command {
  let words = ["migrate", "forge"]
  let synopsis = "Print a workflow that imports secrets of GitHub, Gitea, Forgejo or GitLab"
  let usage = "KEY NAME..."
  let details = """
    Forges show their secrets only to jobs. The printed workflow logs in with the token of its job,
    and writes the secrets with these names as fields of the secret KEY. Values appear neither in the
    log nor in arguments.

        $ coffer migrate forge kvv2/shop/config DB_PASSWORD API_KEY > .gitea/workflows/move-secrets.yaml
        $ coffer migrate forge -type=gitlab kvv2/shop/config DB_PASSWORD > .gitlab-ci.yml

    The role must allow the job's repository and branch, and have a policy that may write KEY.

    The workflow uses your VAULT_ADDR as the server's address. An http address causes a warning.
    """
  let arity = Arity.atLeast(2)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client]
  private let mount = KVFlags.mount
  private let type = Flag<String>("type", default: "gitea", "The forge: gitea, forgejo, github or gitlab.")
  private let role = Flag<String>(
    "role", "Role for the login. Default: the first part of KEY, for Gitea and Forgejo after gitea_cicd_.")
  private let path = Flag<String>(
    "path", "Mount path of the auth method, below auth/. Default: jwt, github-actions or gitlab.")
  private let audience = Flag<String>(
    "audience", "Audience of the job's token, as in the role. Default: the server's address.")
  private let force = Flag<Bool>("force", "Let the workflow overwrite an existing secret.")
  var flags: [any AnyFlag] { [mount, type, role, path, audience, force] }

  func run(_ call: Invocation) throws(CommandFailure) {
    guard let forge = ForgeWorkflow.Forge(rawValue: call[type].lowercased()) else {
      throw .local("Unknown forge: \(call[type]). Choose gitea, forgejo, github or gitlab")
    }
    let names = Array(call.arguments.dropFirst())
    if let name = names.first(where: { !Self.isName($0) }) {
      throw .local("\(name) cannot be the name of a secret: use letters, digits and _, and do not start with a digit")
    }
    if StringSet(names).count != names.count { throw .local("A name is there twice") }
    let client = try call.client()
    let root = try KVPath(changing: call.argument(0), mount: call[mount], call, client)
    guard let app = root.key.split(separator: "/").first else { throw .local("KEY must name a secret") }
    if !root.isVersioned && !call[force] {
      throw .local("\(root.mount)/ has version 1 of the engine, which cannot protect existing secrets: use -force")
    }
    let server = client.configuration
    guard case .tcp = server.address.endpoint else {
      throw .local("The runner needs the server's address: use -address=https://…")
    }
    if !server.address.isSecure {
      call.warn("The workflow would send its token and the secrets without encryption. Use -address=https://…")
    }
    func url(_ path: String) -> String {
      server.address.origin + RequestTarget.path(server.namespace + path, base: server.address.basePath)
    }
    let login = call[path].isEmpty ? forge.loginMount : Invocation.trimmed(call[path])
    let workflow = ForgeWorkflow(
      forge: forge, loginURL: url("auth/\(login)/login"), revokeURL: url("auth/token/revoke-self"),
      role: call[role].isEmpty ? forge.role(String(app)) : call[role],
      audience: call[audience].isEmpty ? server.address.origin : call[audience], path: root.api("data"),
      secretURL: url(root.api("data")), isVersioned: root.isVersioned, overwrites: call[force], names: names,
      authorities: try authorities(call, server.tls.authorityFile, server.tls.authorities))
    call.environment.writeOutput(Array(workflow.text.utf8))
  }

  private static func isName(_ name: String) -> Bool {
    guard let first = name.utf8.first, !first.isASCIIDigit else { return false }
    return name.utf8.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"), 0x30...0x39,
        UInt8(ascii: "_"):
        true
      default: false
      }
    }
  }

  /// The runner does not have the files of this machine.
  private func authorities(_ call: Invocation, _ file: String, _ text: String) throws(CommandFailure) -> String {
    if file.isEmpty { return text }
    do throws(FileError) { return try TextFile.text(try call.environment.files.read(file).get()) } catch {
      throw .local("\(error)")
    }
  }
}
