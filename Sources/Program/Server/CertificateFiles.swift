internal import HTTPServer
internal import PodCertificates
internal import Primitives
internal import ServerLogging

/// Loads a server's certificates when their files change, because other programs renew them.
final class CertificateFiles: Sendable {
  private static let interval = TimeSpan.seconds(30)

  private let server: HTTPServer
  private let managed: PodCertificate?
  private let isUnsealed: @Sendable () -> Bool
  private let log: Logger
  private let isStopped = ConditionLocked(false)
  private let thread = Locked<BackgroundThread?>(nil)

  init(
    _ server: HTTPServer, managed: PodCertificate? = nil, log: Logger,
    isUnsealed: @escaping @Sendable () -> Bool = { true }
  ) {
    self.isUnsealed = isUnsealed
    self.managed = managed
    self.server = server
    self.log = log
  }

  func start() {
    thread.withLock {
      $0 = BackgroundThread { [self] in
        while isStopped.wait(atMost: pause, until: { $0 ? true : nil }) == nil {
          managed?.maintain(log: log, isUnsealed: isUnsealed())
          reload()
        }
      }
    }
  }

  private var pause: TimeSpan { managed?.isTrusted == false ? .milliseconds(500) : Self.interval }

  func stop() {
    isStopped.update { $0 = true }
    thread.withLock { $0 }?.join()
  }

  func reload() {
    for change in server.reloadChangedCertificates() {
      switch change {
      case .loaded(let certificate):
        log.info(
          "loaded a renewed certificate",
          [("listener", certificate.listener), ("expires", certificate.expiry.rfc3339)])
      case .refused(let listener, let reason):
        log.warn(
          "the changed certificate cannot be used; the previous one stays in use",
          [("listener", listener), ("error", "\(reason)")])
      }
    }
  }
}
