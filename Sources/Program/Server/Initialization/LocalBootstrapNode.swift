internal import ClusterNode
internal import CommandFramework
internal import Commands
internal import HTTPClientAPI
internal import Kernel
internal import Primitives
internal import SelfInitialization
internal import ServerConfiguration

/// The node of this process, as the bootstrapper of a cluster sees it.
final class LocalBootstrapNode: BootstrapNode {
  private let node: Node
  private let plan: InitializationPlan
  private let http: any HTTPClient
  private let needsUnsealing = Locked(false)

  init(_ node: Node, plan: InitializationPlan, http: any HTTPClient) {
    self.node = node
    self.plan = plan
    self.http = http
  }

  func hasData() throws -> Bool { try node.isInitialized }

  func claim() throws -> Claim? { try plan.claimFile.read() }

  func setClaim(_ claim: Claim?) throws {
    if let claim { try plan.claimFile.create(claim) } else { try plan.claimFile.remove() }
  }

  func checkFiles() throws {
    _ = try FirstConfiguration(settings: plan.settings).read()
    try node.initializer.check(try plan.request())
  }

  func survey() -> PeerSurvey {
    var silent: [String] = []
    for target in plan.peers {
      switch RestorePeers.hasData(target, http) {
      case true?: return .hasData(address: target.address)
      case false?: break
      case nil: if plan.peersExist { silent.append(target.address) }
      }
    }
    return silent.isEmpty ? .allEmpty : .silent(addresses: silent)
  }

  func initialize() throws { try fill { _ = try node.initializer.initialize(try plan.request()) } }

  func fill(_ write: () throws -> Void) throws {
    // Before the call, because it can fail after its last commit.
    needsUnsealing.withLock { $0 = true }
    try write()
  }

  /// The unsealing at the start has found no data, and has ended.
  func unsealAfterInitialization() throws {
    guard needsUnsealing.withLock({ $0 }), try hasData() else { return }
    try node.unsealer.unsealAutomatically()
    needsUnsealing.withLock { $0 = false }
  }
}

extension InitializationPlan {
  func request() throws -> InitializationRequest {
    var request = InitializationRequest(
      unseal: .empty,
      recovery: ShareConfiguration(shares: settings.recoveryPGPKeys.count, threshold: settings.recoveryThreshold))
    request.isUnattended = true
    request.recoveryUnseals = settings.recoveryUnseals
    request.recoveryPGPKeys = try settings.recoveryPGPKeys.map {
      PGPKeyText.base64(try FileAccess.system.read($0).get())
    }
    return request
  }
}
