internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// An SSH login: the user, the host and the arguments for ssh.
struct SSHSession {
  let call: Invocation
  let command: SSHCommand
  let user: String
  let host: String
  let arguments: SSHArguments
  let program: String

  init(_ call: Invocation, _ command: SSHCommand) throws(CommandFailure) {
    self.call = call
    self.command = command
    arguments = SSHArguments(call.arguments)
    user = arguments.user ?? call.environment.variables["USER"] ?? call.environment.variables["LOGNAME"] ?? ""
    host = arguments.host
    // ssh would parse a leading dash as an option.
    guard !user.isEmpty, !host.isEmpty, !user.hasPrefix("-"), !host.hasPrefix("-") else {
      throw .local("The destination must be USER@HOST.")
    }
    program = call.environment.expanded(call[command.executable])
    // sshpass would parse a leading dash as an option.
    guard !program.isEmpty, !program.hasPrefix("-") else {
      throw .local("-ssh-executable must be the name or path of a program.")
    }
  }

  private var sshArguments: [String] { arguments.beforeDestination + ["\(user)@\(host)"] + arguments.afterDestination }

  var mount: String { Invocation.trimmed(call[command.mountPoint]) }

  func role() throws(CommandFailure) -> String {
    let role = call[command.role]
    if role.isEmpty { throw .local("Missing role of the SSH engine: use -role=NAME.") }
    return role
  }

  // MARK: Certificates

  func withCertificate() throws(CommandFailure) {
    let role = try role()
    let publicPath = call.environment.expanded(call[command.publicKeyPath])
    let publicKey: String
    do throws(FileError) {
      publicKey = String(decoding: try call.environment.files.read(publicPath).get(), as: UTF8.self)
    } catch { throw .local("failed to read public key: \(error)") }

    let client = try call.client()
    let principals = call[command.validPrincipals]
    var request: JSONObject = [
      "public_key": .string(publicKey), "cert_type": "user",
      "valid_principals": .string(principals.isEmpty ? user : principals),
    ]
    let path = "\(mount)/sign/\(role)"
    let secret = try sign(client, path, &request)
    if call[command.noExec] { return try call.output().secret(secret) }
    guard let signed = secret.data?["signed_key"]?.stringValue, !signed.isEmpty else {
      throw .remote("the response contains no signed key")
    }

    let certificate = try temporary("cert.pub", signed)
    defer { remove(certificate) }
    let options = [
      "-i", call.environment.expanded(call[command.privateKeyPath]), "-o", "CertificateFile=\(certificate)",
    ]
    let knownHosts = try authorityFile(client)
    defer { knownHosts.map(remove) }
    try connect(options + hostOptions(authorityFile: knownHosts))
  }

  private static let extensions: JSONValue = [
    "permit-X11-forwarding": "", "permit-agent-forwarding": "", "permit-port-forwarding": "", "permit-pty": "",
    "permit-user-rc": "",
  ]

  /// Requests all extensions that users need in a terminal. If the role does not allow this, requests its default
  /// extensions.
  private func sign(
    _ client: APIClient, _ path: String, _ request: inout JSONObject
  ) throws(CommandFailure) -> Secret {
    let withoutExtensions = request
    request["extensions"] = Self.extensions
    let withExtensions = request
    let response = try call.attempt("failed to sign public key \(path)") { () throws(APIError) -> Secret? in
      do throws(APIError) { return try client.put(path, withExtensions) } catch {
        guard error.code == .extensionsNotAllowed else { throw error }
        return try client.put(path, withoutExtensions)
      }
    }
    guard let response else { throw .remote("failed to sign public key \(path): the response is empty") }
    return response
  }

  /// A temporary `known_hosts` that trusts host keys signed by the engine in `-host-key-mount-point`, if that is set.
  private func authorityFile(_ client: APIClient) throws(CommandFailure) -> String? {
    if call[command.hostKeyMountPoint].isEmpty { return nil }
    let path = Invocation.trimmed(call[command.hostKeyMountPoint]) + "/public_key"
    let response = try call.attempt("failed to get host signing key") { () throws(APIError) in
      try client.raw(APIRequest("GET", path))
    }
    let key = String(decoding: response.body, as: UTF8.self).split(whereSeparator: \.isNewline).first ?? ""
    let names = call[command.hostKeyHostnames]
    guard !key.isEmpty else { throw .remote("failed to get host signing key: the response is empty") }
    guard !names.contains(where: \.isWhitespace) else {
      throw .local("-host-key-hostnames must be names separated by commas.")
    }
    return try temporary("known_hosts", "@cert-authority \(names) \(key)\n")
  }

  // MARK: Passwords

  func withPassword() throws(CommandFailure) {
    let role = try role()
    guard let address = call.environment.resolveAddress(host) else { throw .local("failed to resolve \(host)") }
    let client = try call.client()
    let request: JSONObject = ["username": .string(user), "ip": .string(address)]
    let secret = try call.attempt("failed to generate credential") { () throws(APIError) in
      try client.put("\(mount)/creds/\(role)", request)
    }
    guard let secret, let password = secret.data?["key"]?.stringValue, !password.isEmpty else {
      throw .remote("failed to generate credential: the response contains no password")
    }
    if call[command.noExec] { return try call.output().secret(secret) }

    let knownHosts = try authorityFile(client)
    defer { knownHosts.map(remove) }
    var options = hostOptions(authorityFile: knownHosts)
    // ssh uses the first port that it is given.
    if let port = secret.data?["port"]?.int64Value, port != 22, !arguments.hasPort {
      options += ["-p", "\(port)"]
    }
    var variables = call.environment.variables
    // The password is passed in the environment, because other users can see the arguments of a process.
    variables["SSHPASS"] = password
    let ssh = options + sshArguments
    switch call.environment.runInteractively("sshpass", ["-e", program] + ssh, variables) {
    case .success(let status): try end(status)
    case .failure(let error):
      guard error.isNotFound else { throw .local("\(error)") }
      call.environment.writeError("OTP for the session is: \(password)")
      call.environment.writeError("[Note: install \"sshpass\" to have it typed]")
      try connect(options)
    }
  }

  // MARK: Calling ssh

  private func hostOptions(authorityFile: String?) -> [String] {
    if let authorityFile { return ["-o", "UserKnownHostsFile=\(authorityFile)", "-o", "StrictHostKeyChecking=yes"] }
    var options: [String] = []
    let checking = call[command.hostKeyChecking]
    let file = call[command.knownHostsFile]
    if !file.isEmpty { options += ["-o", "UserKnownHostsFile=\(call.environment.expanded(file))"] }
    if !checking.isEmpty { options += ["-o", "StrictHostKeyChecking=\(checking)"] }
    return options
  }

  private func connect(_ options: [String]) throws(CommandFailure) {
    let arguments = options + sshArguments
    switch call.environment.runInteractively(program, arguments, call.environment.variables) {
    case .success(let status): try end(status)
    case .failure(let error): throw .local("failed to run ssh: \(error)")
    }
  }

  /// Ends with the exit status of ssh.
  private func end(_ status: Int32) throws(CommandFailure) {
    if status != 0 { throw CommandFailure(status: status) }
  }

  private func temporary(_ kind: String, _ text: String) throws(CommandFailure) -> String {
    let folder = call.environment.variables["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp"
    let path = "\(folder)/coffer-ssh-\(call.environment.random.base62(20))-\(kind)"
    if case .failure(let error) = call.environment.files.write(path, Array(text.utf8), 0o600) {
      throw .local("\(error)")
    }
    return path
  }

  private func remove(_ path: String) { _ = call.environment.files.remove(path) }
}
