internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import ProbeEndpoints
internal import ServerLogging
internal import ServerMetrics

/// `config apply -watch`: applies the files again and again, until SIGTERM or SIGINT. Only wrong flags end it earlier.
struct ConfigurationWatch {
  private static let pauseBetweenLooks = TimeSpan.seconds(2)

  private let call: Invocation
  private var login: RoleLogin
  private let source: WatchedFiles
  private let owner: Ownership
  private var state: WatchState
  private var reporter: WatchReporter
  private var contact: WatchContact
  private var rotations: RotationWatch = RotationWatch()
  private let copies: CopyWatch
  private var copyFailures: [String] = []
  /// Of the last run. Empty if it has made all changes.
  private var failure: String = ""
  /// Whether a run has made all changes.
  private let isReady = Locked(false)
  /// Those of the last run. They are logged once.
  private var warnings: StringSet = []

  static func run(_ call: Invocation, _ login: RoleLogin) throws(CommandFailure) {
    let signals = Signals()
    var watch = try ConfigurationWatch(call, login)
    let endpoints = try watch.serveEndpoints()
    defer { endpoints.stop() }
    repeat { watch.look() } while signals.next(within: watch.pause) != .stop
    watch.copies.stop()
    // A service that stays away is a problem. A watch in a terminal was never meant to last.
    watch.contact.close(isForgotten: call.environment.isErrorTerminal)
  }

  private init(_ call: Invocation, _ login: RoleLogin) throws(CommandFailure) {
    guard login.client.showsInstead == nil else {
      throw .local("-output-curl-string cannot be combined with -watch")
    }
    guard (.seconds(1) ... .hours(24)).contains(call[WatchFlags.interval]) else {
      throw .local("-interval must be from 1s to 24h")
    }
    guard let format = LogFormat(rawValue: call[WatchFlags.logFormat]) else {
      throw .local("-log-format must be standard or json")
    }
    let log = LogSink(format: format, level: .info, output: LogSink.descriptor(2)).logger("configuration")
    self.call = call
    self.login = login
    // The next run is the next attempt.
    self.login.client.configuration.retries.limit = 0
    self.login.client.warn = { _ in }
    self.login.client.announce = { _ in }
    self.login.client.pendingRequests = PendingRequests(clock: call.environment.clock)
    copies = CopyWatch(self.login, clock: call.environment.clock)
    state = WatchState(interval: call[WatchFlags.interval])
    contact = WatchContact(self.login, name: try Ownership(call).name, interval: state.interval)

    let variables = call.environment.variables
    let pod = variables["POD_NAME"] ?? ""
    let podID = variables["POD_UID"] ?? ""
    guard call.isSet(WatchFlags.configMap) || !pod.isEmpty && !podID.isEmpty else {
      source = .folders(call.arguments)
      owner = try Ownership(call)
      reporter = WatchReporter(log: log, events: nil, subject: nil)
      return
    }
    let api = try Self.cluster(call)
    var subject: KubernetesObject
    if call.isSet(WatchFlags.configMap) {
      let name = try Self.configMap(call, namespace: api.access.namespace)
      source = .configMap(name, api)
      owner = try Ownership(call, configMap: (name, login.mountPath))
      subject = KubernetesObject(.configMap, name)
    } else {
      source = .folders(call.arguments)
      owner = try Ownership(call)
      subject = KubernetesObject(.pod, ObjectName(namespace: api.access.namespace, name: pod))
      subject.metadata["uid"] = .string(podID)
    }
    let events = EventRecorder(api, instance: variables["HOSTNAME"] ?? "coffer") {
      log.warn("cannot write an Event", [("error", $0.description)])
    }
    reporter = WatchReporter(log: log, events: events, subject: subject)
  }

  private static func cluster(_ call: Invocation) throws(CommandFailure) -> APIServerClient {
    do throws(KubernetesError) {
      let access = try ClusterAccess.find(
        kubeconfig: call[WatchFlags.kubeconfig], context: call[WatchFlags.context],
        variables: call.environment.variables)
      return APIServerClient(access, http: call.environment.http, version: call.environment.version)
    } catch { throw .local("Error finding the cluster: \(error)") }
  }

  private static func configMap(_ call: Invocation, namespace: String) throws(CommandFailure) -> ObjectName {
    guard call.arguments.isEmpty else { throw .local("Give either -configmap or folders, not both") }
    let parts = call[WatchFlags.configMap].utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
      .map { String(Substring($0)) }
    guard parts.count <= 2, let name = parts.last, !parts.contains(where: \.isEmpty) else {
      throw .local("-configmap must be NAME or NAMESPACE/NAME")
    }
    return ObjectName(namespace: parts.dropLast().first ?? namespace, name: name)
  }

  private func serveEndpoints() throws(CommandFailure) -> ProbeEndpoints {
    let address = call[WatchFlags.metricsAddress]
    let endpoints: ProbeEndpoints
    do {
      endpoints = try ProbeEndpoints(address: address, metrics: reporter.metrics) { [isReady] in
        isReady.withLock { $0 }
      }
    } catch { throw .local("Error listening at \(address): \(error)") }
    guard address.isEmpty || endpoints.isListening else { throw .local("-metrics-address must be HOST:PORT or :PORT") }
    return endpoints
  }

  // MARK: The loop

  private var pause: TimeSpan { min(Self.pauseBetweenLooks, state.due - WallClock.monotonicTime()) }

  private var problem: String { ([failure, rotations.failure] + copyFailures).first { !$0.isEmpty } ?? "" }

  private mutating func reportCopies() {
    let (written, failures) = copies.news()
    if !written.isEmpty { reporter.tell(.info, "Copied", "Updated the copies in \(written.joined(separator: ", "))") }
    guard failures != copyFailures else { return }
    reporter.recordCopyFailures(failures, known: copyFailures)
    copyFailures = failures
    _ = contact.report(error: problem) { [log = reporter.log] in log.warn($0) }
  }

  private mutating func rests(at revision: WatchContact.Revision?) -> Bool {
    guard let client = contact.client else { return false }
    return state.rests(at: revision, now: WallClock.monotonicTime()) { secrets, buckets in
      (try? secrets.areUnchanged(in: buckets, client)) ?? false
    }
  }

  private mutating func look() {
    reportCopies()
    defer {
      reporter.record(isInSync: isReady.withLock { $0 } && failure.isEmpty && copyFailures.isEmpty)
      rotations.attend(call, login, reporter)
    }
    let files: Result<[SourceFile], CommandFailure>
    do throws(CommandFailure) {
      files = .success(try source.read(known: state.files, call.environment, subject: &reporter.subject))
    } catch { files = .failure(error) }
    guard state.begin(try? files.get(), now: WallClock.monotonicTime()) else { return }
    let log = reporter.log
    // From before the comparison, so that no change can slip between the two.
    let revision = contact.report(error: problem, since: state.agreement?.revision) { log.warn($0) }
    if case .success = files, rests(at: revision) { return reporter.recordRest(now: call.environment.clock.now()) }
    var current: [String] = []
    let outcome = WatchRun(call: call, login: login, owner: owner) { current.append($0) }.outcome(files)
    for warning in current where !warnings.contains(warning) { reporter.log.warn(warning) }
    warnings = StringSet(current)
    if let declared = outcome.declared { rotations.follow(declared, in: state.files ?? []) }
    if let secrets = outcome.secretsWithCopies { copies.follow(secrets) }
    let text = outcome.failures.first?.text ?? ""
    if text != failure {
      failure = text
      _ = contact.report(error: problem) { log.warn($0) }
    }
    if outcome.failures.isEmpty { isReady.withLock { $0 = true } }
    reporter.record(
      outcome, state.finish(outcome, revision: revision?.name, now: WallClock.monotonicTime()),
      now: call.environment.clock.now())
  }
}
