internal import CommandFramework
internal import Glibc
internal import HTTPClient
internal import Primitives
internal import ServerConfiguration
internal import ServerLogging
internal import ServerProblems

/// `coffer server`: runs a server until a signal stops it.
struct ServerCommand: Command {
  static let config = Flag<[String]>("config", "Configuration file or folder. Repeatable.")
  static let test = Flag<Bool>("test", "Check the configuration and the files and addresses in it, and exit.")
  static let logLevel = Flag<String>(
    "log-level", variable: "VAULT_LOG_LEVEL", "Log level: trace, debug, info, warn or error.")
  static let logFormat = Flag<String>("log-format", variable: "VAULT_LOG_FORMAT", "Log format: standard or json.")
  static let logFile = Flag<String>(
    "log-file", variable: "VAULT_LOG_FILE", "File for the log, in addition to standard error.")
  static let logRotateBytes = Flag<Int64>(
    "log-rotate-bytes", default: 0, "Size at which a new log file begins.")
  static let logRotateDuration = Flag<TimeSpan>(
    "log-rotate-duration", "Age at which a new log file begins.")
  static let logRotateMaxFiles = Flag<Int64>(
    "log-rotate-max-files", default: 0,
    "Number of old log files to keep; 0 for all, -1 for none.")
  static let disableGatedLogs = Flag<Bool>(
    "disable-gated-logs", "No effect: log lines are never held back.")
  static let experiments = Flag<[String]>("experiment", "No effect: there are no experiments.")
  static let exitOnCoreShutdown = Flag<Bool>("exit-on-core-shutdown", "No effect. Accepted for old scripts.")
  static let recovery = Flag<Bool>("recovery", "Not supported: this server has no recovery mode.")
  static let restore = Flag<String>(
    "restore",
    "Start a new server from a snapshot, or the newest in a folder: a path, s3://BUCKET/PATH or an https URL. "
      + "No effect if the storage has data.")
  static let restoreDamaged = Flag<Bool>(
    "restore-damaged", "With -restore: accept a snapshot with values that cannot be decrypted, to save the others.")
  static let restoreConfirm: Flag<String> = Flag(
    "restore-confirm",
    "With -restore: the code that this server has shown, after it has seen the earlier cluster alive.")
  static let drill = Flag<Bool>(
    "drill", "With -restore: test the snapshot in memory, without calls to any other system but the seals.")
  static let dev = Flag<Bool>(
    "dev",
    "Start a development server: in memory, unsealed, and without its data after it stops. Not with a storage stanza.")
  static let devRootToken = Flag<String>(
    "dev-root-token-id", variable: "VAULT_DEV_ROOT_TOKEN_ID", "Root token of the development server.")
  static let devAddress = Flag<String>(
    "dev-listen-address", variable: "VAULT_DEV_LISTEN_ADDRESS", "Listener address of the development server.")
  static let devNoStoreToken = Flag<Bool>("dev-no-store-token", "Do not store the root token for later commands.")
  static let devNoKV = Flag<Bool>("dev-no-kv", "Do not mount a KV engine at secret/.")
  static let devPluginFolder = Flag<String>(
    "dev-plugin-dir", "Folder with the programs of plugins, like plugin_directory. It does not register them.")
  static let devPlainKV = Flag<Bool>("dev-kv-v1", "Mount version 1 of the KV engine at secret/.")
  static let devTLS = Flag<Bool>("dev-tls", "Use TLS with a certificate that is created for this run.")
  static let devCertificateFolder = Flag<String>("dev-tls-cert-dir", "Folder for that certificate and its key.")
  static let devNames = Flag<[String]>("dev-tls-san", "Additional name or address in that certificate. Repeatable.")

  let words = ["server"]
  let synopsis = "Start a server"
  let usage = "-dev | -config=FILE"
  let details = """
    Starts a server that runs until SIGTERM or SIGINT. On SIGHUP, it reloads its certificates and the log level, and
    reopens its log files.

    Start a development server:     coffer server -dev
    Start a server:                 coffer server -config=/etc/coffer/coffer.hcl
    Check a configuration:          coffer server -config=/etc/coffer/coffer.hcl -test

    This configuration is enough for a server that only its own machine can reach. After the first start, run
    "coffer operator init" and "coffer operator unseal", with VAULT_ADDR=http://127.0.0.1:8200.

        storage "raft" { path = "/var/lib/coffer" }
        listener "tcp" {
          address     = "127.0.0.1:8200"
          tls_disable = true
        }

    -restore warns of newer snapshots that it has to skip, keeps systemd waiting, and stops at a signal.
    It does nothing if the node, or a reachable node in retry_join, has data, so it can stay in the
    unit. The time and the cluster inside each snapshot decide, not its name. It refuses a folder with
    snapshots of several clusters, and a single snapshot that neither the seal nor unseal keys could
    open. With auto-unseal, it takes only those of a folder that the seal opens.
    """
  let sharedFlags: SharedFlags = []
  let flags: [any AnyFlag] = [
    config, test, logLevel, logFormat, logFile, logRotateBytes, logRotateDuration, logRotateMaxFiles, disableGatedLogs,
    experiments, exitOnCoreShutdown, recovery, restore, drill, dev, devRootToken, devAddress, devNoStoreToken, devNoKV,
    devPlainKV, restoreDamaged, restoreConfirm, SnapshotTime.serverFlag, SnapshotSource.region, SnapshotSource.endpoint,
    devPluginFolder, devTLS, devCertificateFolder, devNames,
  ]

  func run(_ call: Invocation) throws(CommandFailure) {
    do { try start(call) } catch let failure as CommandFailure { throw failure } catch {
      throw .local("\(error)")
    }
  }

  private func start(_ call: Invocation) throws {
    if call[Self.recovery] { throw CommandFailure.local("Recovery mode is not supported") }
    if call.isSet(Self.experiments) { call.warn("-experiment has no effect: there are no experiments") }
    let overrides = LogOverrides(
      level: call.given(Self.logLevel), format: call.given(Self.logFormat), file: call.given(Self.logFile),
      rotateBytes: call.given(Self.logRotateBytes), rotateDuration: call.given(Self.logRotateDuration),
      rotateMaxFiles: call.given(Self.logRotateMaxFiles))
    let http = CurlHTTPClient(variables: call.environment.variables)
    var plan: ServerPlan
    if call[Self.dev] || call[Self.devTLS] || call.isSet(Self.devRootToken) && !call.isSet(Self.config) {
      plan = try DevelopmentServer(call).plan()
    } else {
      if call.isSet(Self.devPluginFolder) {
        call.warn("-dev-plugin-dir has no effect without -dev: set plugin_directory")
      }
      let paths = call[Self.config]
      guard !paths.isEmpty else {
        throw CommandFailure.local("Must specify at least one config path using -config")
      }
      let reader = ConfigurationReader(environment: call.environment.variables)
      if call[Self.test] {
        try Diagnosis(reader: reader, paths: paths, environment: call.environment).report { call.print($0) }
        return
      }
      plan = try ConfiguredServer(
        configuration: try reader.read(paths: paths), environment: call.environment.variables, http: http,
        isCalledBao: call.environment.openBao.areRead, reloadConfiguration: { try reader.read(paths: paths) }
      ).plan()
    }
    if call.isSet(Self.restore) {
      var source = SnapshotSource(call[Self.restore], call, http: http)
      source.until = try SnapshotTime.of(SnapshotTime.serverFlag, call)
      plan.restore = RestoreAtStart(
        source: source, verifies: !call[Self.restoreDamaged], confirmation: call[Self.restoreConfirm])
    } else if call.isSet(SnapshotTime.serverFlag) {
      throw CommandFailure.local("-restore-at needs -restore")
    }
    if call[Self.drill] {
      guard plan.restore != nil else { throw CommandFailure.local("-drill needs -restore") }
      plan.beDrill()
    }
    try overrides.apply(to: &plan.log)
    plan.plugins?.protect([overrides.file], as: "the server's log", .written)
    // No key of the configuration: the time depends on what starts and kills the process.
    if let text = call.environment.variables["COFFER_SHUTDOWN_TIMEOUT"], !text.isEmpty {
      guard let timeout = TimeSpan(api: text), timeout >= .zero, timeout <= .hours(1) else {
        throw CommandFailure.local("COFFER_SHUTDOWN_TIMEOUT must be a duration of at most an hour, such as 30s")
      }
      plan.shutdownTimeout = timeout
    }
    plan.installation = Installation(
      variables: call.environment.variables, initializesItself: plan.settings.initializesItself)
    plan.kubernetes = try ClusterSurvey.access(variables: call.environment.variables)
    try ServerProcess(plan, http: http).run { call.print($0) }
  }
}

/// Log settings from flags and environment variables, which override the configuration files.
struct LogOverrides {
  var level: String?
  var format: String?
  var file: String?
  var rotateBytes: Int64?
  var rotateDuration: TimeSpan?
  var rotateMaxFiles: Int64?

  func apply(to log: inout LogPlan) throws {
    if let level, !level.isEmpty {
      guard let logLevel = LogLevel(api: level) else { throw CommandFailure.local("Unknown log level: \(level)") }
      log.level = logLevel
    }
    if let format, !format.isEmpty {
      guard format == "standard" || format == "json" else {
        throw CommandFailure.local("Unknown log format: \(format)")
      }
      log.format = format == "json" ? .json : .standard
    }
    if let file, !file.isEmpty { log.file = file }
    if let rotateBytes {
      guard rotateBytes >= 0 else { throw CommandFailure.local("-log-rotate-bytes must not be negative") }
      log.rotation.maxBytes = rotateBytes
    }
    if let rotateDuration {
      guard rotateDuration >= .zero else { throw CommandFailure.local("-log-rotate-duration must not be negative") }
      log.rotation.maxAge = rotateDuration > .zero ? rotateDuration : LogConfiguration().rotateDuration
    }
    if let rotateMaxFiles {
      guard rotateMaxFiles >= -1 else { throw CommandFailure.local("-log-rotate-max-files must be -1 or more") }
      log.rotation.maxOldFiles = Int(clamping: rotateMaxFiles)
    }
  }
}
