internal import Client
internal import CommandFramework
internal import JSONText
internal import KubernetesClient
internal import Primitives

struct KubernetesLoginCommand: Command, ForwardsFlags {
  let words = ["kubernetes", "login"]
  let synopsis = "Log in as an administrator, with the rights of kubectl"
  let usage = "[-- COMMAND...]"
  let details = """
    Finds the server that the chart has installed, connects to it with "kubectl port-forward", and
    logs in. Then it starts a shell, or COMMAND, with VAULT_ADDR and VAULT_TOKEN. Leaving the shell
    revokes the token. After COMMAND, the token expires by itself, so its leases last until then.

        $ coffer kubernetes login
        $ coffer kubernetes login -ui
        $ coffer kubernetes login -- coffer kv put secret/shop password=-

    You need the right to create tokens of the administrators' ServiceAccount.

    Whoever is no administrator of the cluster needs get on serviceaccounts and create on
    serviceaccounts/token for "admin" in the namespace coffer-login-…. In the server's namespace, they
    need get on services, get, list and watch on pods, and get and create on pods/portforward.

    The link of -ui works once, and only for local processes of your user or root. It sets a cookie with
    a single-use token, which the page must exchange for yours within a minute. So no token appears in a
    URL, the browser's history or the process list.
    """
  let arity = Arity.atLeast(0)
  let takesData = true
  let sharedFlags: SharedFlags = []
  private let kubeconfig = Flag<String>("kubeconfig", "The kubeconfig file. By default, the one of kubectl.")
  private let context = Flag<String>("context", "The context in the kubeconfig file.")
  private let release = Flag<String>("release", "The release, as NAME or NAMESPACE/NAME, if the cluster has several.")
  private let namespace = Flag<String>(
    "login-namespace", "The namespace of the administrators' ServiceAccount, if you may not list namespaces.")
  private let opensInterface = Flag<Bool>("ui", "Also open the web UI, logged in.")
  private let port = Flag<Int64>("port", default: 0, "The local port of the connection. By default, any free one.")
  private let address = Flag<String>("address", "Use this address of the server instead of kubectl port-forward.")
  private let authority = Flag<String>(
    "ca-cert", "PEM file with trusted CA certificates. By default, the CA of the release, else VAULT_CACERT.")
  private let serverName = Flag<String>("tls-server-name", "Expected name in the server's certificate.")
  private let wait = Flag<TimeSpan>("wait", default: .seconds(60), "How long to wait for a server that is starting.")
  var flags: [any AnyFlag] {
    [kubeconfig, context, release, namespace, opensInterface, port, address, authority, serverName, wait]
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    guard let localPort = UInt16(exactly: call[port]) else { throw .local("-port must be between 0 and 65535") }
    if call.isSet(address), call[opensInterface] || call.isSet(port) {
      throw .local("-ui and -port need the connection that -address replaces")
    }
    if call.isSet(release), call.isSet(namespace) { throw .local("Use either -release or -login-namespace") }
    let cluster = try cluster(call)
    var name = call[namespace]
    if name.isEmpty { name = try LoginTarget.namespace(ofRelease: call[release], in: cluster) }
    let target = try LoginTarget(namespace: name, in: cluster)
    let login = try AdministratorLogin(target, in: cluster)
    let tunnel = call[address].isEmpty ? try tunnel(to: target, port: localPort, call) : nil

    var variables = try variables(for: target, tunnel, cluster, call)
    var client: APIClient
    do { client = call.environment.client(try ClientConfiguration(variables: variables)) } catch {
      throw .local("\(error)")
    }
    let auth = try logIn(login, client, tunnel, call)
    client.configuration.token = auth.clientToken
    variables["VAULT_TOKEN"] = auth.clientToken

    let isShell = call.arguments.isEmpty
    defer { if isShell { Self.logOut(client, call) } }
    if call[opensInterface] { try BrowserHandover(client: client, environment: call.environment).run() }
    if isShell {
      call.environment.writeError(
        "You are logged in to \(target.service) as \(login.username), for \(auth.leaseDuration / 60) minutes.\n"
          + "This is a new shell with VAULT_ADDR=\(client.configuration.address.origin). \"exit\" logs you out.")
    }
    let shell = variables["SHELL"].flatMap { $0.isEmpty ? nil : $0 } ?? "/bin/sh"
    switch call.environment.runInteractively(
      call.arguments.first ?? shell, Array(call.arguments.dropFirst()), variables)
    {
    case .success(let status): if status != 0 { throw CommandFailure(status: status) }
    case .failure(let error): throw CommandFailure(status: error.isNotFound ? 127 : 126, "\(error)")
    }
  }

  private func cluster(_ call: Invocation) throws(CommandFailure) -> APIServerClient {
    let environment = call.environment
    do {
      let access = try ClusterAccess.find(
        kubeconfig: call[kubeconfig], context: call[context], variables: environment.variables)
      return APIServerClient(access, http: environment.http, version: environment.version)
    } catch { throw .local("\(error)") }
  }

  private func tunnel(to target: LoginTarget, port: UInt16, _ call: Invocation) throws(CommandFailure) -> ServiceTunnel
  {
    var arguments = [
      "port-forward", "--address=127.0.0.1", "--pod-running-timeout=5s", "--namespace=\(target.service.namespace)",
      "service/\(target.service.name)", ":\(target.port)",
    ]
    arguments += [kubeconfig, context].filter { !call[$0].isEmpty }.map { "--\($0.name)=\(call[$0])" }
    do { return try ServiceTunnel(port: port, arguments: arguments) } catch { throw .local("\(error)") }
  }

  /// The environment of clients of this server, without a token.
  private func variables(
    for target: LoginTarget, _ tunnel: ServiceTunnel?, _ cluster: any KubernetesAPI, _ call: Invocation
  ) throws(CommandFailure) -> StringMap<String> {
    var variables = call.environment.variables
    // They are meant for another server.
    for name in ["TOKEN", "AGENT_ADDR", "NAMESPACE", "TLS_SERVER_NAME"] { variables["VAULT_" + name] = nil }
    variables["VAULT_ADDR"] = call[address]
    if let tunnel {
      variables["VAULT_ADDR"] = "\(target.serverName.isEmpty ? "http" : "https")://127.0.0.1:\(tunnel.port)"
      for name in ["VAULT_PROXY_ADDR", "VAULT_HTTP_PROXY"] { variables[name] = nil }
      if !target.serverName.isEmpty { variables["VAULT_TLS_SERVER_NAME"] = target.serverName }
      if let secret = target.authoritySecret, call[authority].isEmpty,
        let certificates = try Self.authority(in: secret, cluster)
      {
        variables["VAULT_CACERT"] = nil
        variables["VAULT_CACERT_BYTES"] = certificates
      }
    }
    if !call[authority].isEmpty { variables["VAULT_CACERT"] = call[authority] }
    if !call[serverName].isEmpty { variables["VAULT_TLS_SERVER_NAME"] = call[serverName] }
    return variables
  }

  /// Nil if the Secret has none, as for a certificate of a public CA.
  private static func authority(in secret: ObjectName, _ cluster: any KubernetesAPI) throws(CommandFailure) -> String? {
    do {
      let encoded = try cluster.get(.secret, secret)?["data"]?["ca.crt"]?.stringValue
      return encoded.flatMap { try? Base64.decode($0) }.map { String(decoding: $0, as: UTF8.self) }
    } catch { throw .remote("Error reading the server's CA: \(error)\nName a file with it in -ca-cert.") }
  }

  private func logIn(
    _ login: AdministratorLogin, _ client: APIClient, _ tunnel: ServiceTunnel?, _ call: Invocation
  ) throws(CommandFailure) -> Secret.Auth {
    var client = client
    client.configuration.retries.limit = 0
    let end = Deadline(after: call[wait])
    var shown = ""
    while true {
      do { return try login.perform(with: client) } catch {
        let reason = tunnel?.failure?.description ?? error.summary
        guard AdministratorLogin.isTemporary(error), tunnel?.failure?.isNotFound != true,
          !end.hasPassed
        else {
          let hint =
            "\nIf no pod of the server is ready, `kubectl exec POD -- coffer status` in the first one says why."
          throw .remote("Error logging in: \(reason)" + (tunnel?.failure?.isNotFound == false ? hint : ""))
        }
        if reason != shown { call.environment.writeError("Waiting for the server: \(reason)") }
        shown = reason
        call.environment.sleep(.seconds(1))
      }
    }
  }

  private static func logOut(_ client: APIClient, _ call: Invocation) {
    do { _ = try client.put("auth/token/revoke-self", nil) } catch {
      // A token that has expired needs no revocation.
      if error.status != 403 { call.warn("The token stays valid until it expires: \(error.summary)") }
    }
  }
}
