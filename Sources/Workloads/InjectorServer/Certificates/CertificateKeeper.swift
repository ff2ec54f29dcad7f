package import KubernetesClient
package import Primitives
package import ServerLogging

/// Keeps the webhook's certificate and the webhook's configuration in agreement, for all replicas.
package final class CertificateKeeper: Sendable {
  private struct State {
    var rotation = CertificateRotation()
    /// Only for installations in which the program may not use Secrets. They have one replica.
    var ownCertificates: [WebhookCertificate]?
  }

  private let api: any KubernetesAPI
  private let configurationName: String
  private let names: [String]
  private let namespace: String
  private let isLeader: @Sendable () -> Bool
  private let clock: WallClock
  private let random: RandomSource
  private let log: Logger
  private let serve: @Sendable (WebhookCertificate) -> Void
  private let state = Locked(State())

  /// - Parameters:
  ///   - configuration: the name of the MutatingWebhookConfiguration.
  ///   - names: the host names of the webhook.
  ///   - namespace: the namespace of the Secret.
  ///   - isLeader: whether this replica creates certificates and changes the configuration.
  ///   - serve: called for each certificate that this replica has to serve from now on.
  package init(
    _ api: any KubernetesAPI, configuration: String, names: [String], namespace: String,
    isLeader: @escaping @Sendable () -> Bool, clock: WallClock = .system, random: RandomSource = .system, log: Logger,
    serve: @escaping @Sendable (WebhookCertificate) -> Void
  ) {
    self.api = api
    configurationName = configuration
    self.names = names
    self.namespace = namespace
    self.isLeader = isLeader
    self.clock = clock
    self.random = random
    self.log = log
    self.serve = serve
  }

  /// Whether the API server trusts what this replica serves.
  package var isTrusted: Bool { state.withLock { $0.rotation.isTrusted } }

  /// Compares everything once and repairs it. Only one thread may call it at a time.
  package func refresh() throws {
    var certificates = try stored()
    guard let object = try api.get(.mutatingWebhookConfiguration, ObjectName(name: configurationName)) else {
      throw CertificateError("there is no MutatingWebhookConfiguration \(configurationName)")
    }
    let configuration = WebhookConfiguration(object)
    var trusted = configuration.authorities
    if isLeader() {
      if CertificateRotation.isDue(certificates.list, names: names, at: clock.now()) {
        certificates = try store(
          CertificateRotation.adding(
            try .issue(names: names, at: clock.now(), random: random), to: certificates.list, at: clock.now()),
          certificates.secret)
        log.info("created a new certificate")
      }
      let authorities = CertificateRotation.authorities(certificates.list)
      if let patch = configuration.patch(authorities) {
        _ = try api.patch(
          .mutatingWebhookConfiguration, ObjectName(name: configurationName), patch, subresource: "")
        trusted = authorities
        log.info("updated the authorities of the webhook", [("configuration", configurationName)])
      }
    }
    let list = certificates.list
    let now = clock.now()
    let new = state.withLock { $0.rotation.update(stored: list, trusted: trusted, at: now) }
    if let new { serve(new) }
  }

  // MARK: The Secret

  private typealias Stored = (list: [WebhookCertificate], secret: KubernetesObject?)

  private func stored() throws(KubernetesError) -> Stored {
    if let own = state.withLock({ $0.ownCertificates }) { return (own, nil) }
    do throws(KubernetesError) {
      let secret = try api.get(.secret, ObjectName(namespace: namespace, name: CertificateSecret.name))
      return (secret.map { CertificateSecret.certificates(in: $0) } ?? [], secret)
    } catch {
      try keepOwnCertificates(after: error)
      return ([], nil)
    }
  }

  private func store(_ list: [WebhookCertificate], _ secret: KubernetesObject?) throws(KubernetesError) -> Stored {
    if state.withLock({ $0.ownCertificates }) == nil {
      let object = CertificateSecret.object(list, namespace: namespace, replacing: secret)
      do throws(KubernetesError) {
        let changed =
          secret == nil ? try api.create(.secret, object) : try api.replace(.secret, object, subresource: "")
        return (list, changed)
      } catch {
        try keepOwnCertificates(after: error)
      }
    }
    state.withLock { $0.ownCertificates = list }
    return (list, nil)
  }

  /// Vault's chart gives no right to Secrets to a single replica.
  private func keepOwnCertificates(after error: KubernetesError) throws(KubernetesError) {
    guard error.status == 403 else { throw error }
    state.withLock { $0.ownCertificates = [] }
    log.warn(
      "the certificate is only in memory, so there can be only one replica: this ServiceAccount may not use Secrets",
      [("namespace", namespace)])
  }
}
