internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct SSHCommand: Command, ForwardsFlags {
  let words = ["ssh"]
  let synopsis = "Connect to a host with credentials from the SSH engine"
  let usage = "USER@HOST [SSH OPTIONS] [COMMAND]"
  let details = """
    Gets a certificate or a one-time password from the SSH engine and runs ssh with it. With
    -mode=ca, the engine signs your public key, and the certificate is used once. With -mode=otp,
    sshpass enters the password, if it is installed; otherwise the command prints the password.
    Other arguments are passed to ssh. Put -- before options that precede the destination.

        $ coffer ssh -mode=ca -role=admin mona@web1.example.com
        $ coffer ssh -mode=ca -role=admin mona@web1.example.com -p 2222 uptime
        $ coffer ssh -mode=ca -role=admin -- -p 2222 -l mona web1.example.com
        $ coffer ssh -mode=otp -role=otp mona@192.0.2.7
    """
  let arity = Arity.custom(1...Int.max, few: "Not enough arguments, (expected 1-n, got %)", many: "")
  let takesData = true
  let sharedFlags: SharedFlags = [.client, .format, .field]

  let mode = Flag<String>("mode", "Type of credentials: ca or otp.")
  let role = Flag<String>("role", "Role of the SSH engine.")
  let mountPoint = Flag<String>("mount-point", default: "ssh/", "Mount path of the SSH engine.")
  let noExec = Flag<Bool>("no-exec", "Print the credentials and do not connect.")
  let hostKeyMountPoint = Flag<String>(
    "host-key-mount-point", variable: "VAULT_SSH_HOST_KEY_MOUNT_POINT",
    "Mount path of the SSH engine that signs host keys. ssh then trusts only hosts with a signed key."
  ).protecting
  let hostKeyHostnames = Flag<String>(
    "host-key-hostnames", default: "*", variable: "VAULT_SSH_HOST_KEY_HOSTNAMES",
    "Hosts whose keys -host-key-mount-point signs, separated by commas.")
  let publicKeyPath = Flag<String>(
    "public-key-path", default: "~/.ssh/id_rsa.pub", "File with the public key to sign.")
  let privateKeyPath = Flag<String>(
    "private-key-path", default: "~/.ssh/id_rsa", "File with the matching private key.")
  let validPrincipals = Flag<String>(
    "valid-principals", "Users in the certificate, separated by commas. The user of the destination by default.")
  let hostKeyChecking = Flag<String>(
    "strict-host-key-checking", variable: "VAULT_SSH_STRICT_HOST_KEY_CHECKING",
    "Value of ssh's option StrictHostKeyChecking."
  ).protecting
  let knownHostsFile = Flag<String>(
    "user-known-hosts-file", variable: "VAULT_SSH_USER_KNOWN_HOSTS_FILE", "Value of ssh's option UserKnownHostsFile.")
  let executable = Flag<String>(
    "ssh-executable", default: "ssh", variable: "VAULT_SSH_EXECUTABLE", "Name or path of the ssh program.")

  var flags: [any AnyFlag] {
    [
      mode, role, mountPoint, noExec, hostKeyMountPoint, hostKeyHostnames, publicKeyPath, privateKeyPath,
      validPrincipals, hostKeyChecking, knownHostsFile, executable,
    ]
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    let session = try SSHSession(call, self)
    switch call[mode] {
    case "ca": try session.withCertificate()
    case "otp": try session.withPassword()
    case "dynamic":
      throw .local("Mode \"dynamic\" is not available: servers no longer support it. Use ca or otp.")
    case "": throw .local("Missing mode: use -mode=ca or -mode=otp.")
    case let other: throw .local("Unknown SSH mode: \(other). Use ca or otp.")
    }
  }
}
