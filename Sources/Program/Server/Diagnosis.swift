internal import CommandFramework
internal import ConfigurationAsCode
internal import Glibc
internal import HTTPServer
internal import JSONText
internal import Kernel
internal import PluginPrograms
internal import Primitives
internal import RaftStore
internal import ServerConfiguration
internal import ServerProblems
internal import StorageAPI

/// Checks a configuration without starting the server, for `coffer server -test` and `coffer operator diagnose`.
struct Diagnosis {
  enum Status: String {
    case ok
    case warning = "warn"
    case failure = "fail"
    case skipped = "skip"

    /// For text output.
    var text: String {
      switch self {
      case .ok: "ok"
      case .warning: "warning"
      case .failure: "failure"
      case .skipped: "skipped"
      }
    }
  }

  /// The checks that can be left out, by Vault's names for them.
  enum Part: String {
    case listener, storage, autounseal
  }

  struct Finding {
    let name: String
    let status: Status
    let message: String
    /// A running server causes this failure itself, so `coffer doctor` has to recognise it.
    var isAddressInUse = false

    var json: JSONValue {
      var members: JSONObject = [
        "name": .string(name), "status": .string(status.rawValue), "message": .string(message),
      ]
      if isAddressInUse { members["cause"] = "address_in_use" }
      return .object(members)
    }
  }

  let findings: [Finding]

  init(findings: [Finding]) { self.findings = findings }

  init(reader: ConfigurationReader, paths: [String], environment: CommandEnvironment, skipping: [Part] = []) {
    let configuration: ServerConfiguration
    do { configuration = try reader.read(paths: paths) } catch {
      findings = [Finding(name: "configuration", status: .failure, message: "\(error)")]
      return
    }
    var findings = [Finding(name: "configuration", status: .ok, message: "read")]
    findings += configuration.warnings.map { Finding(name: "configuration", status: .warning, message: $0) }
    func check(_ name: String, part: Part? = nil, _ body: () throws -> String) {
      if let part, skipping.contains(part) {
        findings.append(Finding(name: name, status: .skipped, message: "-skip=\(part.rawValue)"))
        return
      }
      do { findings.append(Finding(name: name, status: .ok, message: try body())) } catch {
        let isInUse = (error as? HTTPServerError)?.isAddressInUse ?? false
        findings.append(Finding(name: name, status: .failure, message: "\(error)", isAddressInUse: isInUse))
      }
    }

    let server = ConfiguredServer(
      configuration: configuration, environment: environment.variables, http: environment.http,
      reloadConfiguration: { configuration })
    var seals: ConfiguredSeals?
    check("seal", part: .autounseal) {
      seals = try server.seals()
      return seals?.type ?? ""
    }
    // They may need the identity of the server's process, and a trial could lock a PIN or create a key.
    let untried = (seals?.automatic ?? []).map(\.seal.type).filter { $0 != "static" }
    if !untried.isEmpty {
      let text = "\(untried.joined(separator: ", ")): not tried; only its settings were read"
      findings[findings.count - 1] = Finding(name: "seal", status: .skipped, message: text)
    }
    for named in (seals?.automatic ?? []) + (seals?.disabled ?? []) {
      guard let unready = named.seal as? UnreadySeal else { continue }
      findings.append(
        Finding(name: "seal", status: .warning, message: "\"\(named.name)\" cannot be used: \(unready.reason)"))
    }
    check("storage", part: .storage) { try Self.storage(configuration.storage) }
    if case .raft(let raft) = configuration.storage, !skipping.contains(.storage) {
      let data = Self.data(in: raft.path)
      findings += data
      // Reading a damaged database can end the process.
      if let seals, !data.contains(where: { $0.status == .failure }) {
        findings += StaticKeyCheck(seals: seals, folder: raft.path).findings()
      }
    }
    if let settings = configuration.initialization, case .raft(let raft) = configuration.storage {
      check("initialize") {
        let plan = try InitializationPlan(
          settings, raft: raft, joinTargets: [], environment: environment.variables, http: environment.http)
        let role = plan.ownName == settings.node ? "initialises" : "joins \"\(settings.node)\""
        return "this node is \"\(plan.ownName)\", so it \(role) if its storage is empty"
      }
      // The files matter only once, and may be gone afterwards.
      do { _ = try FirstConfiguration(settings: settings).read() } catch {
        let message = (error as? CommandFailure)?.message ?? "\(error)"
        findings.append(Finding(name: "initialize", status: .warning, message: message))
      }
    }
    // Opening a device creates its file or reaches its receiver, and its variables may be set only for the service.
    findings += configuration.auditDevices.map {
      Finding(name: "audit", status: .skipped, message: "\($0.path): not tried; the server opens it when it unseals")
    }
    findings += Self.ineffectiveAuditOptions(configuration).map {
      Finding(name: "audit", status: .warning, message: $0)
    }
    let plugins = PluginPlan(configuration, environment: environment.variables)
    if let warning = PluginPrograms(plugins.settings).warning() {
      findings.append(Finding(name: "plugins", status: .warning, message: warning))
    }
    findings += plugins.exposedSeals.map {
      Finding(name: "plugins", status: .warning, message: "plugins can use the cloud identity of the seal \"\($0)\"")
    }
    check("log level") {
      _ = try server.level(configuration.log.level)
      return configuration.log.level
    }
    do { _ = try server.tracing() } catch {
      findings.append(Finding(name: "traces", status: .failure, message: "\(error)"))
    }
    var listeners: [ServerPlan.Listener] = []
    check("listeners", part: .listener) {
      listeners = try server.listeners()
      return "\(listeners.count) configured"
    }
    for (index, listener) in listeners.enumerated() {
      // Opening a listener finds ports in use, certificates that do not match their keys, and folders without write
      // permission.
      check("listener \(index + 1)") {
        var status = stat()
        // Opening it would take the socket away from a running server.
        if case .unix(let path, _, _, _) = listener.http.address, lstat(path, &status) == 0,
          status.st_mode & S_IFMT == S_IFSOCK
        {
          return "the socket exists, and a new server replaces it"
        }
        let opened = try HTTPServer(listeners: [listener.http], handler: NoHandler())
        opened.stop(grace: .zero)
        return "can be opened"
      }
      findings += Self.certificate(of: listener.http, now: environment.clock.now())
    }
    check("file descriptors") { try Self.descriptorLimit() }
    self.findings = findings
  }

  // MARK: The report

  /// Prints a line for each finding.
  /// - Throws: a `CommandFailure` if a check failed.
  func report(_ printLine: (String) -> Void) throws(CommandFailure) {
    for finding in findings { printLine("[ \(finding.status.text) ] \(finding.name): \(finding.message)") }
    let failures = findings.filter { $0.status == .failure }.count
    if failures > 0 { throw .local("\(failures) check\(failures == 1 ? "" : "s") failed") }
    let isComplete = !findings.contains { $0.status != .ok }
    printLine(isComplete ? "\nEverything is ready: all checks passed." : "\nAll other checks passed.")
  }

  var json: JSONValue {
    ["name": "Coffer Diagnose", "status": .string(worst.rawValue), "children": .array(findings.map(\.json))]
  }

  var worst: Status {
    let statuses = findings.map(\.status)
    return statuses.contains(.failure) ? .failure : statuses.contains(.warning) ? .warning : .ok
  }

  // MARK: Checks

  private struct CheckFailure: Error, CustomStringConvertible { let description: String }

  /// Only warnings, because a device that is already enabled with such options keeps working.
  static func ineffectiveAuditOptions(_ configuration: ServerConfiguration) -> [String] {
    ConfiguredServer.auditDevices(configuration).flatMap { device in
      device.ineffectiveOptions(replacing: nil).map {
        "\(device.path): \($0). The server refuses this stanza, unless the device already has these options"
      }
    }
  }

  /// On any free port, because a running server has that of the listener.
  private static func certificate(of listener: ListenerSettings, now: Timestamp) -> [Finding] {
    var copy = listener
    copy.address = .tcp(host: "127.0.0.1", port: 0)
    guard copy.tls != nil, let opened = try? HTTPServer(listeners: [copy], handler: NoHandler()) else { return [] }
    defer { opened.stop(grace: .zero) }
    return opened.certificates.compactMap { served in
      let end = CertificateEnd(
        listener: listener.address.description, start: served.start, end: served.expiry)
      return end.warning(at: now).map {
        Finding(name: "certificate", status: end.hasExpired(at: now) ? .failure : .warning, message: $0)
      }
    }
  }

  private static func storage(_ storage: StorageConfiguration) throws -> String {
    guard case .raft(let raft) = storage else { return "in memory: all data is lost when the server stops" }
    var status = stat()
    guard stat(raft.path, &status) == 0 else {
      if errno == ENOENT { return try newFolder(raft.path) }
      throw CheckFailure(description: "the folder \(raft.path) cannot be used: \(SystemError.text(errno))")
    }
    guard status.st_mode & S_IFMT == S_IFDIR else { throw CheckFailure(description: "\(raft.path) is not a folder") }
    guard access(raft.path, R_OK | W_OK | X_OK) == 0 else {
      throw CheckFailure(description: "the folder \(raft.path) cannot be read and written by this user")
    }
    if status.st_mode & 0o077 != 0 {
      return
        "\(raft.path) can be used, but other users have access to it (mode \(String(status.st_mode & 0o777, radix: 8)))"
    }
    return "\(raft.path) can be used"
  }

  private static func data(in folder: String) -> [Finding] {
    var findings: [Finding] = []
    if let warning = FolderInspection.remoteFileSystemWarning(folder) {
      let status: Status = NetworkVolume.refusal(of: folder) == nil ? .warning : .failure
      findings.append(Finding(name: "storage", status: status, message: warning))
    }
    do {
      if let checked = try FolderInspection.check(folder) {
        findings.append(Finding(name: "data", status: .ok, message: checked))
      }
    } catch {
      let status: Status = if case .damaged = error { .failure } else { .warning }
      findings.append(Finding(name: "data", status: status, message: error.text))
    }
    return findings
  }

  /// The server creates the folder at its first start, but not the parent folders.
  private static func newFolder(_ path: String) throws -> String {
    var end = path.utf8.endIndex
    while end > path.utf8.startIndex, path.utf8[path.utf8.index(before: end)] == UInt8(ascii: "/") {
      end = path.utf8.index(before: end)
    }
    let slash = path.utf8[..<end].lastIndex(of: UInt8(ascii: "/"))
    let parent = slash.map { $0 == path.utf8.startIndex ? "/" : String(path[..<$0]) } ?? "."
    guard access(parent, W_OK | X_OK) == 0 else {
      let reason = SystemError.text(errno)
      throw CheckFailure(description: "the folder \(path) does not exist and cannot be created in \(parent): \(reason)")
    }
    return "\(path) does not exist yet; the server creates it"
  }

  private static func descriptorLimit() throws -> String {
    var limit = rlimit()
    guard getrlimit(__rlimit_resource_t(UInt32(RLIMIT_NOFILE.rawValue)), &limit) == 0 else { return "unknown" }
    if limit.rlim_max < 1024 {
      throw CheckFailure(description: "at most \(limit.rlim_max), which is too few for a server")
    }
    return "at most \(limit.rlim_max)"
  }
}

private struct NoHandler: HTTPHandler {
  func handle(_ request: HTTPRequest) -> HTTPResponse { HTTPResponse(status: 503) }
  func failure(_ failure: HTTPFailure, listener: Int) -> HTTPResponse { HTTPResponse(status: failure.status) }
}
