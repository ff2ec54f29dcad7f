internal import ChildPrograms
internal import Glibc
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// A program from a kubeconfig that prints credentials (`client.authentication.k8s.io`), as EKS, GKE and AKS have.
struct CredentialPlugin: Sendable {
  /// Some plugins let a person log in with a browser.
  private static let timeLimit = TimeSpan.minutes(2)
  private static let versions = ["client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1"]

  private let program: ChildProgram
  private let version: String
  private let installHint: String

  init(
    _ exec: Kubeconfig.Entry, cluster: Kubeconfig.Entry, _ access: ClusterAccess, variables: StringMap<String>
  ) throws(KubernetesError) {
    let version = exec.text("apiVersion")
    self.version = version
    guard Self.versions.contains(where: { $0 == version }) else {
      throw Kubeconfig.invalid("the exec plugin's apiVersion \"\(version)\" is not known")
    }
    if exec.text("interactiveMode") == "Always" {
      throw Kubeconfig.invalid("the exec plugin needs standard input, which Coffer does not give it")
    }
    // A name without a slash is searched in PATH.
    let command = exec.text("command")
    if command.isEmpty { throw Kubeconfig.invalid("the exec plugin has no command") }
    installHint = exec.text("installHint")

    var spec: JSONObject = ["interactive": false]
    if exec.fields["provideClusterInfo"]?.boolValue == true {
      spec["cluster"] = .object(Self.description(of: cluster, access))
    }
    var variables = variables
    for variable in exec.fields["env"]?.arrayValue ?? [] {
      if let name = variable["name"]?.stringValue { variables[name] = variable["value"]?.stringValue ?? "" }
    }
    variables["KUBERNETES_EXEC_INFO"] =
      JSONText(.object(["kind": "ExecCredential", "apiVersion": .string(version), "spec": .object(spec)])).string
    let arguments = exec.fields["args"]?.arrayValue?.compactMap(\.stringValue) ?? []
    var program = ChildProgram(
      [command.contains("/") ? exec.path("command") : command] + arguments, variables: variables)
    // Plugins tell people there how to log in.
    program.showsErrors = true
    program.hasOwnGroup = true
    program.maximumBytes = 1 << 20
    self.program = program
  }

  private static func description(of cluster: Kubeconfig.Entry, _ access: ClusterAccess) -> JSONObject {
    var info: JSONObject = ["server": .string(cluster.text("server"))]
    if !access.tls.serverName.isEmpty { info["tls-server-name"] = .string(access.tls.serverName) }
    if access.tls.skipsVerification { info["insecure-skip-tls-verify"] = true }
    let authorities = Array(access.tls.authorities.utf8)
    let pem = authorities.isEmpty ? LocalFile.read(access.tls.authorityFile) ?? [] : authorities
    if !pem.isEmpty { info["certificate-authority-data"] = .string(Base64.encode(pem)) }
    if case .url(let proxy) = access.proxy { info["proxy-url"] = .string(proxy) }
    let extensions = cluster.fields["extensions"]?.arrayValue ?? []
    if let own = extensions.first(where: { $0["name"]?.stringValue == "client.authentication.k8s.io/exec" }) {
      info["config"] = own["extension"]
    }
    return info
  }

  /// The credential, and when it expires; nil if the plugin does not say.
  func run() throws(KubernetesError) -> (credential: PresentedCredential, expires: Timestamp?) {
    let output: [UInt8]
    do throws(ChildProgram.Failure) {
      output = try Blocking.run { () throws(ChildProgram.Failure) in try program.run(atMost: Self.timeLimit) }
    } catch {
      let hint = error == .notStarted(ENOENT) && !installHint.isEmpty ? "; \(installHint)" : ""
      throw failed("\(error)\(hint)")
    }
    guard let response = try? JSONParser.parse(output), let status = response["status"]?.objectValue else {
      throw failed("it printed no ExecCredential with a status")
    }
    guard response["apiVersion"]?.stringValue == version else {
      throw failed("it printed another apiVersion than \(version)")
    }
    func secret(_ name: String) -> SecretBytes? {
      status[name]?.stringValue.flatMap { $0.isEmpty ? nil : SecretBytes(copying: $0.utf8) }
    }
    var credential = PresentedCredential(token: secret("token"))
    credential.certificate = status["clientCertificateData"]?.stringValue ?? ""
    credential.key = secret("clientKeyData")
    if credential.certificate.isEmpty != (credential.key == nil) {
      throw failed("it printed a certificate without its key, or a key without its certificate")
    }
    if credential.token == nil && credential.key == nil { throw failed("it printed neither a token nor a certificate") }
    let expires = status["expirationTimestamp"]?.stringValue ?? ""
    let time = Timestamp(rfc3339: expires)
    if time == nil && !expires.isEmpty { throw failed("its expirationTimestamp is not a time") }
    return (credential, time)
  }

  private func failed(_ reason: String) -> KubernetesError {
    KubernetesError(status: 0, "the credential plugin \(program.words[0]) failed: \(reason)")
  }
}
