internal import ClusterNode
internal import Glibc
internal import HTTPServer
internal import Kernel
internal import Primitives
internal import ServerProblems

/// The problem checks for what only the server process knows: its listeners' certificates, its data volume, its
/// configuration files, and what its plugins can reach.
final class ProcessChecks: Sendable {
  private static let pauseBetweenReadings: TimeSpan = .minutes(1)

  private let node: Node
  private let server: HTTPServer
  private let control: ServerControl
  private let dataFolder: String?
  /// The addresses at which clients can reach the API over the network.
  private let apiListeners: [String]
  private let firstCertificates: [ServedCertificate]
  private let exposedSeals: [String]
  private let forecast: Locked<GrowthForecast> = Locked(GrowthForecast())
  private let nextReading: Locked<Deadline?> = Locked(nil)

  init(_ plan: ServerPlan, node: Node, server: HTTPServer, control: ServerControl) {
    self.node = node
    self.server = server
    self.control = control
    dataFolder = plan.dataFolder
    apiListeners = plan.listeners.compactMap { listener in
      guard case .tcp = listener.http.address, !listener.behaviour.servesOnlyMetrics,
        !listener.behaviour.servesOnlyPublicPKI
      else { return nil }
      return listener.http.address.description
    }
    firstCertificates = server.certificates
    exposedSeals = plan.plugins?.exposedSeals ?? []
  }

  func checkSandbox() {
    let problems = exposedSeals.map { name in
      let cause = "the seal \"\(name)\" uses the machine's cloud identity, which every plugin can get over the network"
      return ServerProblem(.sealOpenToPlugins, cause, of: name)
    }
    node.problemList.run(.sandbox) { .complete(problems) }
  }

  func checkCertificates() {
    // Judge the expiry of certificates by the time that the node trusts, which ignores a forward jump of its clock.
    // Such a jump is reported as a separate problem.
    let now = node.time.settled
    let certificates = server.certificates
    let expired = certificates.filter { $0.end.hasExpired(at: now) }.map(\.listener)
    let isCutOff = !apiListeners.isEmpty && apiListeners.allSatisfy(expired.contains)
    let problems: [ServerProblem] = certificates.compactMap { certificate in
      let kind: ProblemKind =
        isCutOff && expired.contains(certificate.listener) ? .certificateExpired : .certificateExpiring
      return certificate.end.warning(at: now, isRenewed: !firstCertificates.contains(certificate))
        .map { ServerProblem(kind, $0, of: certificate.listener) }
    }
    node.problemList.run(.certificates) { .complete(problems) }
  }

  func checkVolume() {
    guard let dataFolder else { return }
    node.problemList.run(.volume) {
      var volume = statvfs()
      guard statvfs(dataFolder, &volume) == 0 else {
        // A missing data folder is not reported here, because the storage check reports it.
        return errno == ENOENT ? .partial([]) : .failed("cannot examine \(dataFolder): \(SystemError.text(errno))")
      }
      if volume.f_flag & UInt(ST_RDONLY) != 0 {
        return .complete([ServerProblem(.volumeReadOnly, "the volume of \(dataFolder) is mounted read-only")])
      }
      let free = Int64(clamping: volume.f_bavail &* volume.f_frsize)
      let now = node.time.settled
      let left = forecast.withLock { forecast in
        forecast.note(freeBytes: free, at: now)
        return forecast.timeUntilFull(freeBytes: free)
      }
      guard let left, left < GrowthForecast.warningTime else { return .complete([]) }
      return .complete([ServerProblem(.volumeFilling, "the data volume will be full in \(left.seconds / 3600) hours")])
    }
  }

  /// A repair is over within seconds, so without this warning nobody would learn of a disk that damages data.
  func checkRepair() {
    node.problemList.run(.repair) {
      guard let repair = dataFolder.map(SelfRepair.init), repair.hasRunBefore else { return .complete([]) }
      let cause = "the node has moved damaged data to \(repair.aside), and cannot repair itself while that exists"
      return .complete([ServerProblem(.repaired, cause)])
    }
  }

  /// Checks each minute that the server could start with its configuration files. Otherwise an invalid file would show
  /// only at the next start, which may be a year later, and at night.
  func checkConfiguration() {
    let isKnown = !node.problemList.problems { $0 == .configuration }.isEmpty
    let isDue = nextReading.withLock { next in
      guard let due = next, !due.hasPassed else {
        defer { next = Deadline(after: Self.pauseBetweenReadings) }
        return next != nil
      }
      return false
    }
    if isDue || isKnown { control.checkConfiguration() }
  }
}

extension ServedCertificate {
  var end: CertificateEnd { CertificateEnd(listener: listener, start: start, end: expiry) }
}
