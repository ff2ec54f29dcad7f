internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

/// Plans a handover inside the operator, which alone has the logins, the rules for them, and a route to the servers.
struct HandoverPlanner {
  private static let defaultTypes: [ResourceType] = [.vaultConnection, .vaultAuth, .vaultAuthGlobal]

  private let request: HandoverRequest
  private let setup: OperatorSetup
  private let actual: Rehearsal.World
  private let assumed: Rehearsal.World

  /// - Parameter perform: performs an action for real.
  init(
    _ request: HandoverRequest, _ setup: OperatorSetup, cache: ObjectCache, now: Timestamp,
    perform: @escaping (Action, KubernetesObject, ResourceType) -> ActionResult
  ) {
    self.request = request
    self.setup = setup
    // Each request to a server that is away would wait for its timeout.
    var outages: StringMap<ServerError> = [:]
    let sparing = { (action: Action, object: KubernetesObject, type: ResourceType) -> ActionResult in
      if let address = action.address, let outage = outages[address] { return .serverError(outage) }
      let result = perform(action, object, type)
      if case .serverError(let error) = result, case .unavailable(let address, _, _) = error {
        outages[address] = error
      }
      return result
    }
    actual = Rehearsal.World(cache: cache, assume: { $1 }, perform: sparing, now: now)
    assumed = Rehearsal.World(cache: cache, assume: request.assume, perform: sparing, now: now)
  }

  /// - Parameter isCancelled: ends the work. The result is incomplete then.
  func plan(isCancelled: () -> Bool) -> HandoverReport {
    var report = HandoverReport()
    let family = request.family
    // The External Secrets Operator goes on with other providers.
    let after = family == .vso ? Responsibility() : setup.responsibility
    let reconcilers = setup.reconcilers(after).filter { $0.type.family == family }
    if reconcilers.isEmpty {
      report.problems.append("Coffer's operator does not serve \(family.rawValue): add that to its flag -serve")
    }
    let alone = setup.reconcilers(Responsibility())
    var needed: [KubernetesObject] = []
    for reconciler in reconcilers {
      let type = reconciler.type
      let objects = actual.cache.objects(type, namespace: request.namespace).filter { !$0.isBeingDeleted }
      for present in objects.sorted(by: { $0.name.description < $1.name.description }) where !isCancelled() {
        let object = request.assume(type, present)
        var entry = ResourceReport(type, object.name)
        do throws(Interruption) {
          let moves = try serves(after, object, type, assumed)
          let movesAtAll = moves ? true : try serves(Responsibility(), object, type, assumed)
          if try serves(setup.responsibility, present, type, actual) {
            entry.reason = "Coffer serves it already"
          } else if movesAtAll {
            let used = moves ? reconciler : alone.first { $0.type == type } ?? reconciler
            let prediction = Prediction(used, object, assumed)
            entry = moves ? prediction.report : Self.postponed(prediction.report, &report)
            if moves, let warning = prediction.warning { report.warnings.append("\(entry.title): \(warning)") }
            needed += prediction.used + [object]
          } else if setup.responsibility.original(family).isPresent {
            entry.reason = "it stays with \(family.title), because it uses another provider or controller"
          } else {
            entry = ResourceReport(type, object.name, .failing, "it uses another provider or controller")
            report.warnings.append("\(entry.title): nobody syncs it, because \(family.title) does not run")
          }
          entry.mustWork = moves && (object.isWorking || object.condition("Ready")?.reason == ForeignWrites.reason)
        } catch {
          entry = ResourceReport(type, object.name, .failing, error.description)
          entry.blocks = true
        }
        report.resources.append(entry)
      }
    }
    report.warnings += vanishing(needed)
    if family == .vso, !report.isSafe { report.warnings += missingDefaults() }
    return report
  }

  private func serves(
    _ responsibility: Responsibility, _ object: KubernetesObject, _ type: ResourceType, _ world: Rehearsal.World
  ) throws(Interruption) -> Bool {
    try Rehearsal.read(for: object, type, world) { attempt throws(Interruption) in
      try responsibility.party(for: object, type, attempt) != .other
    }.get()
  }

  /// For a resource that Coffer gets only when the original operator is gone. That happens without this command.
  private static func postponed(_ predicted: ResourceReport, _ report: inout HandoverReport) -> ResourceReport {
    var entry = predicted
    let later = "once the External Secrets Operator no longer runs"
    if predicted.change != .unchanged { report.warnings.append("\(entry.title): \(later), \(predicted.reason)") }
    entry.reason = predicted.reason.isEmpty ? "Coffer serves it \(later)" : "\(later), \(predicted.reason)"
    entry.blocks = false
    return entry
  }

  private func vanishing(_ needed: [KubernetesObject]) -> [String] {
    let titles = needed.filter { object in
      HelmRelease(of: object).map(request.releases.contains) == true
        && object.annotations["helm.sh/resource-policy"] != "keep"
    }.map { "\($0.kind) \($0.name)" }
    return StringSet(titles).sorted().map {
      "\($0) will vanish with the Helm release of \(request.family.title): replace it before you uninstall that"
    }
  }

  /// Each operator takes the objects named `default` from its own namespace.
  private func missingDefaults() -> [String] {
    request.originalNamespaces.flatMap { namespace in
      Self.defaultTypes.filter { type in
        actual.cache[ObjectKey(type, ObjectName(namespace: namespace, name: "default"))] != nil
          && actual.cache[ObjectKey(type, ObjectName(namespace: setup.namespace, name: "default"))] == nil
      }.map {
        "the \($0.kind) \(namespace)/default is a default only for the Vault Secrets Operator: "
          + "copy it to the namespace \(setup.namespace), with the Secret of its CA"
      }
    }
  }
}

extension Action {
  /// Of the server to which the action goes.
  fileprivate var address: String? {
    switch self {
    case .request(let request): request.login.connection.address
    case .logIn(let login): login.connection.address
    case .probe(let connection): connection.address
    default: nil
    }
  }
}
