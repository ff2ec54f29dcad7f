internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let quick: Field<Bool> = .bool("quick", "Leave out the checks that read each certificate, role or entity.")
  static let path: Field<String> = .string("path", "The API path of a secret that the caller may read.")
}

extension SystemEngine {
  static let diagnosticRoutes: [Route<SystemEngine>] = [
    Route(
      "doctor", outbound: [.read], fields: [Fields.quick.description],
      summary: "Run the checks of `coffer doctor` with the caller's rights",
      help: """
        `findings` is what `coffer doctor -format=json` prints, without the checks of the configuration file, of \
        Kubernetes Services and of addresses with several leaders. forbidden lists the paths that the token may \
        not use, which do not show up as denied requests. All other requests are audited, and count for rate \
        limits. The checks of auth methods connect to their servers. Tokens with a use limit are refused, and the \
        time limit is 45 seconds.
        """,
      [.read: { .data(try doctor($1, isQuick: $1[Fields.quick] ?? false)) }]),
    Route(
      "kubernetes/status", traits: .sudo, outbound: [.read],
      summary: "The state of the Kubernetes resources and pods that get secrets",
      help: """
        `state` is `complete` if the server has read all kinds, and `partial` if it may not list those in `forbidden`. \
        With `no_cluster`, `forbidden` (for pods) or `failed`, which has an `error`, the list is null. The result is \
        cached for 15 seconds. Each resource has the `roles` with which it logs in, as far as its manifests tell: the \
        `mount`, such as auth/kubernetes/, and the `name`, which is empty for AppRole.
        """,
      [.read: { .data(try diagnostics($1).kubernetesResources()) }]),
    Route(
      "kubernetes/workloads", outbound: [.read], fields: [Fields.path.description],
      summary: "The Kubernetes workloads that get a secret",
      help: """
        The response has a `state`, like that of `sys/kubernetes/status`. Resources that use another server are not \
        distinguished, so they are listed for this server's secret of the same name.
        """, [.read: { try workloads($1) }]),
  ]

  static func diagnostics(_ call: Call) throws -> any Diagnostics {
    guard let diagnostics = try call.session.node.composition.diagnostics else {
      throw EngineError.unsupportedPath
    }
    return diagnostics
  }

  static func doctor(_ call: Call, isQuick: Bool) throws -> JSONObject {
    let session = try call.session
    guard session.token?.numberOfUses == 0 else {
      throw EngineError.invalid("the checks would use up a token with a limited number of uses")
    }
    // The checks send requests with the token, which a pending request does not keep.
    if session.inbound.token.isEmpty {
      throw EngineError.invalid("run `coffer doctor` instead of holding this request")
    }
    return try diagnostics(call).doctor(for: session, isQuick: isQuick)
  }

  private static func workloads(_ call: Call) throws -> Reply {
    let session = try call.session
    guard let path = try call[Fields.path], !path.isEmpty,
      !path.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).contains(where: \.isEmpty)
    else { throw EngineError.invalid("path must name one secret") }
    guard try session.wouldAllow(.read, path: path) else { throw EngineError.denied }
    // Workloads may leave out the `data/` of the KV engine. The caller may not, because policies have it.
    guard PathRights(.read, path: path, in: session).hasRoute else {
      throw EngineError.invalid("path must be an API path, such as secret/data/NAME")
    }
    let paths = spellings(of: path, in: try call.namespace)
    return .data(try diagnostics(call).kubernetesWorkloads(using: paths) { try session.denies(.read, $0) })
  }

  /// Agents add `data/` unless the name begins like an API path, which is then that of another secret.
  private static func spellings(of path: String, in namespace: Namespace) -> [String] {
    guard let (mount, rest) = namespace.mounts.resolve(path), mount.isVersionedKV,
      let name = rest.after(prefix: "data/").map({ String($0) }),
      !["data/", "metadata/", "subkeys/"].contains(where: { (name + "/").hasPrefix($0) })
    else { return [path] }
    return [path, mount.entry.requestPath + name]
  }
}
