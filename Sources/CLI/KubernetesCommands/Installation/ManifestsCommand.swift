internal import CommandFramework
internal import Primitives
internal import ResourceDefinitions

/// `coffer kubernetes manifests`: prints an installation.
struct ManifestsCommand: Command {
  private static let address = Flag<[String]>(
    "address",
    "URL of a Vault server that may receive tokens which the Kubernetes API server accepts, too. May be repeated.")
  private static let namespace = Flag<[String]>(
    "namespace",
    "Namespaces to serve, separated by commas, instead of the whole cluster. Needs -serve. Stop the original operator first."
  ).protecting
  private static let serve = Flag<[String]>(
    "serve",
    "Whose resources to serve, separated by commas: vso (Vault Secrets Operator), eso (External Secrets Operator). By default, both."
  )
  private static let injectedWorkloads = Flag<Bool>(
    "injected-workloads",
    "Let the operator look after workloads with agents: restart them if annotations ask for it, and report refused logins and missing agents."
  )
  private static let replaceMissingAgents = Flag<Bool>(
    "replace-missing-agents", "Let the operator evict pods that started without their agent. Needs -injected-workloads."
  )
  private static let image = Flag<String>("image", "Container image; by default, the one that \"make image\" builds.")
  private static let installNamespace = Flag<String>(
    "install-namespace", default: "coffer",
    "Namespace in which the operator or the injector runs. Only the default gets a Pod Security label.")
  private static let injector = Flag<Bool>(
    "injector", "Print the agent injector instead of the operator. The agents use the first -address.")
  private static let port = Flag<Int64>(
    "port", default: Int64(InjectorInstallation.defaultPort), "Port of the injector in its pods.")
  private static let hostNetwork = Flag<Bool>(
    "host-network", "Run the injector in the network of its nodes, if the API server cannot reach pods. Needs -port.")
  private static let kubernetesVersion = Flag<String>(
    "kubernetes-version", default: "1.30",
    "Version of the cluster. Before 1.30, pods do not wait for the injector.")

  let words = ["kubernetes", "manifests"]
  let synopsis = "Print the manifests that install the operator or the injector"
  let details = """
    Prints everything that the operator needs in a cluster. The comments say what each right allows.

        $ coffer kubernetes manifests -address=https://vault.example.com:8200 | kubectl apply -f -

    The operator creates the missing definitions of its resources itself, and leaves those of other
    operators alone.

    With -injector, prints the webhook that adds agents to pods:

        $ coffer kubernetes manifests -injector | kubectl apply -f -
    """
  let sharedFlags: SharedFlags = []
  let flags: [any AnyFlag] =
    [
      Self.address, Self.namespace, Self.serve, Self.injectedWorkloads, Self.replaceMissingAgents, Self.image,
      Self.installNamespace, Self.injector, Self.port, Self.hostNetwork, Self.kubernetesVersion,
    ] + TenantOptions.flags + DefaultServer.flags

  func run(_ call: Invocation) throws(CommandFailure) {
    let home = call[Self.installNamespace]
    let namespaces = Self.parts(call[Self.namespace])
    let tenants = TenantOptions(call)
    for name in [home] + namespaces + tenants.identityNamespaces.filter({ $0 != "*" }) where !Self.isNamespace(name) {
      throw .local("\"\(name)\" is not the name of a namespace")
    }
    let families = try Self.families(call[Self.serve])
    if !namespaces.isEmpty && families.isEmpty {
      throw .local("-namespace needs -serve: without rights in the cluster, the operator cannot see which others run")
    }
    if call[Self.replaceMissingAgents] && !call[Self.injectedWorkloads] {
      throw .local("-replace-missing-agents needs -injected-workloads")
    }
    let addresses = call[Self.address]
    for address in addresses where !Self.isServer(address) {
      throw .local("\"\(address)\" is not the URL of a server, such as https://vault.example.com:8200")
    }
    let image = call[Self.image].isEmpty ? Self.ownImage(call.environment.version) : call[Self.image]
    if !image.utf8.allSatisfy({ $0.isASCIIGraphic }) { throw .local("\"\(image)\" is not the name of an image") }

    if call[Self.injector] {
      let ofOperator = [Self.namespace].filter(call.isSet).map(\.name) + TenantOptions.givenFlags(call)
      for name in ofOperator {
        call.warn("WARNING! -\(name) has no effect with -injector: it restricts only the operator.")
      }
    }
    let documents =
      if call[Self.injector] {
        try Self.injectorDocuments(call, namespace: home, image: image, address: addresses.first)
      } else {
        try [Self.namespaceManifest(home)]
          + OperatorInstallation(
            namespace: home, image: image, addresses: addresses, namespaces: namespaces, families: families,
            servesInjectedWorkloads: call[Self.injectedWorkloads],
            replacesMissingAgents: call[Self.replaceMissingAgents], tenants: tenants,
            defaultServer: DefaultServer(call, trusted: addresses)
          ).documents
      }
    call.print(String(Manifest.joined(documents).dropLast()))
  }

  private static func injectorDocuments(
    _ call: Invocation, namespace: String, image: String, address: String?
  ) throws(CommandFailure) -> [String] {
    var installation = InjectorInstallation(
      namespace: namespace, image: image, address: address ?? "https://coffer.\(namespace).svc:8200")
    guard (1...65535).contains(call[port]) else { throw .local("Invalid -port: \(call[port])") }
    installation.port = Int(call[port])
    installation.usesHostNetwork = call[hostNetwork]
    if installation.usesHostNetwork && installation.port == InjectorInstallation.defaultPort {
      throw .local("-host-network needs another -port, such as 8443: kubelets use \(installation.port)")
    }
    let version = call[kubernetesVersion].drop { $0 == "v" }.split(separator: ".").map { Int($0) }
    guard version.count >= 2, let major = version[0], let minor = version[1] else {
      throw .local("Invalid -kubernetes-version: \(call[kubernetesVersion])")
    }
    installation.blocksPods = (major, minor) >= (1, 30)
    return [namespaceManifest(namespace, allowsHostNetwork: installation.usesHostNetwork)] + installation.documents
  }

  private static func namespaceManifest(_ name: String, allowsHostNetwork: Bool = false) -> String {
    let manifest = "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: \(Manifest.quoted(name))\n"
    // Another namespace can exist already, and the label would lock its pods out.
    guard name == installNamespace.defaultValue else { return manifest }
    let level = allowsHostNetwork ? "privileged" : "restricted"
    return manifest + "  labels:\n    pod-security.kubernetes.io/enforce: \(level)\n"
  }

  private static func parts(_ values: [String]) -> [String] {
    var parts: [String] = []
    for part in values.flatMap({ $0.split(separator: ",") }).map({ $0.trimmingWhitespace() })
    where !part.isEmpty && !parts.contains(part) { parts.append(part) }
    return parts
  }

  private static func families(_ values: [String]) throws(CommandFailure) -> [ResourceFamily] {
    var families: [ResourceFamily] = []
    for name in parts(values) {
      guard let family = ResourceFamily(rawValue: name) else {
        throw .local("-serve knows vso and eso, not \"\(name)\"")
      }
      families.append(family)
    }
    return families
  }

  /// RFC 1123, section 2.1.
  private static func isNamespace(_ name: String) -> Bool {
    func isLetterOrDigit(_ byte: UInt8) -> Bool {
      (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte) || byte.isASCIIDigit
    }
    guard let first = name.utf8.first, let last = name.utf8.last, name.utf8.count <= 63 else { return false }
    return isLetterOrDigit(first) && isLetterOrDigit(last)
      && name.utf8.allSatisfy { isLetterOrDigit($0) || $0 == UInt8(ascii: "-") }
  }

  private static func isServer(_ address: String) -> Bool {
    for scheme in ["https://", "http://"] where address.hasPrefix(scheme) {
      let host = address.utf8.dropFirst(scheme.utf8.count)
      return !host.isEmpty && host.first != UInt8(ascii: "/") && host.allSatisfy { $0.isASCIIGraphic }
    }
    return false
  }

  /// - Parameter version: such as `1.21.0+coffer.0.1.0`.
  private static func ownImage(_ version: String) -> String {
    "localhost/coffer:" + (version.split(separator: "+coffer.").last.map { String($0) } ?? "latest")
  }
}
