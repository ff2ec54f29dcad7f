internal import ExternalSecrets
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions
internal import VaultSecrets

/// Tells from rehearsals what Coffer will do with a resource that another operator has served so far.
struct Prediction {
  private(set) var report: ResourceReport
  /// What a person should know, although the handover can go on.
  private(set) var warning: String?
  /// The objects that the resource needs.
  private(set) var used: [KubernetesObject]

  private let reconciler: any Reconciler
  private let object: KubernetesObject
  private let world: Rehearsal.World

  init(_ reconciler: any Reconciler, _ object: KubernetesObject, _ world: Rehearsal.World) {
    self.reconciler = reconciler
    self.object = object
    self.world = world
    report = ResourceReport(reconciler.type, object.name)
    let rehearsal = Rehearsal(reconciler, object, world)
    used = rehearsal.used
    if let failure = rehearsal.failure {
      set(.failing, failure, blocks: true)
    } else if let withheld = rehearsal.withheld {
      explain(withheld)
    } else if let child = rehearsal.children.first {
      set(.different, "it writes \(child), and so asks for a refresh", blocks: true)
    } else {
      compareSecrets(rehearsal)
      if report.change == .unchanged, reconciler.type == .externalSecret, !rehearsal.varyingKeys.isEmpty {
        report.reason = "its random values, salts and times stay until an input or force-sync changes"
      }
      if rehearsal.restarts { report.restarts = object.restartTargets(reconciler.type) }
      if report.change == .unchanged, reconciler.type.deliversSecrets, !rehearsal.hasReadData { tryNextRefresh() }
    }
    if report.blocks, !object.isWorking {
      report.blocks = false
      report.reason += " (it is not ready now, either)"
      warning = "it is not ready now, so the handover does not wait for it"
    }
  }

  private mutating func set(_ change: ResourceReport.Change, _ reason: String, blocks: Bool = false) {
    report.change = change
    report.reason = reason
    report.blocks = blocks
  }

  private mutating func explain(_ withheld: Rehearsal.Withheld) {
    switch withheld {
    case .write(let path): return set(.different, "it writes \(path) on the server", blocks: true)
    case .credential(.leaseTrial):
      report.reason = "unless its role has generate_lease, which its login may not read"
      warning = "if its role has generate_lease, the certificate is replaced, and its workloads restart"
      return
    case .credential(.foreignLease): set(.replaced, "its lease ends with the login of the other operator")
    case .credential(.refresh): set(.replaced, "its refresh is due, and can create a credential")
    case .credential(.irreplaceableValue): set(.different, "it requests a new value", blocks: true)
    }
    report.restarts = object.restartTargets(reconciler.type)
  }

  private mutating func compareSecrets(_ rehearsal: Rehearsal) {
    var reasons: [String] = []
    for (name, write) in rehearsal.secrets.sorted(by: { $0.key.name < $1.key.name }) where write.after != write.before {
      guard let after = write.after else {
        report.blocks = true
        reasons.append("it deletes the Secret \(name.name)")
        continue
      }
      let changed = write.before.keys.filter { after[$0] != nil && after[$0] != write.before[$0] }
      let random = changed.filter(rehearsal.varyingKeys.contains)
      let groups: [(keys: [String], text: String, blocks: Bool)] = [
        (changed.filter { !random.contains($0) }, "gets another value in", true),
        (write.before.keys.filter { after[$0] == nil }, "loses", true),
        (random, "gets a new result of a random template in", false),
        (after.keys.filter { write.before[$0] == nil }, "gains", false),
      ]
      for group in groups where !group.keys.isEmpty {
        reasons.append("the Secret \(name.name) \(group.text) \(group.keys.sorted(by: <).joined(separator: ", "))")
        if group.blocks { report.blocks = true }
      }
    }
    guard !reasons.isEmpty else { return }
    set(.different, reasons.joined(separator: "; "), blocks: report.blocks)
    if !report.blocks { warning = report.reason }
  }

  /// A resource that is not due asks no server, so a login or policy that fails would show only weeks later.
  private mutating func tryNextRefresh() {
    var unsynced = object
    unsynced["status"] = nil
    let rehearsal = Rehearsal(reconciler, unsynced, world)
    used += rehearsal.used
    guard let failure = rehearsal.failure else { return }
    if rehearsal.hasReadData {
      // The other operator would miss the same secret or field.
      warning = "its next refresh will fail: \(failure)"
    } else {
      set(.failing, "at its next refresh: \(failure)", blocks: true)
    }
  }
}

extension KubernetesObject {
  /// Whether the operator that has served the resource reports success. Early releases of the Vault Secrets Operator
  /// write no conditions.
  var isWorking: Bool {
    if let ready = condition("Ready") { return ready.status == .yes }
    return status["valid"]?.boolValue ?? (status["lastGeneration"]?.int64Value == generation)
  }

  /// As `KIND/NAME`.
  func restartTargets(_ type: ResourceType) -> [String] {
    let targets =
      type.family == .vso ? VaultResources.restartTargets(of: self) : ExternalSecretsResources.restartTargets(of: self)
    return targets.map { "\($0.kind)/\($0.name.name)" }
  }
}
