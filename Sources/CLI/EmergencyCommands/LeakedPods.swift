internal import CommandFramework
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import WorkloadStatus

/// Names the pods that have started with a leaked value, in the cluster of kubectl.
struct LeakedPods {
  /// How long the operator gets to put the new value into its Secrets.
  private static let syncTime: TimeSpan = .seconds(20)
  private static let timeLimit: TimeSpan = .seconds(60)

  /// The complete API paths of the secret and its copies, each with its newest version that has the leaked value.
  let places: [(path: String, version: Int64)]

  /// Prints nothing without a cluster.
  func show(_ call: Invocation) {
    let environment = call.environment
    guard let access = try? ClusterAccess.find(variables: environment.variables) else { return }
    let end = Deadline(after: Self.timeLimit)
    let cluster = APIServerClient(access, http: environment.http, version: environment.version).limited {
      end.remaining
    }
    let synced = Deadline(after: Self.syncTime)
    while true {
      let status: ClusterWorkloads
      do throws(KubernetesError) { status = try ClusterWorkloads(cluster, namespace: nil, pause: nil) } catch {
        return call.warn(PlainText.oneLine("Unknown: which pods have the leaked value: \(error)"))
      }
      let resources = places.flatMap { place in
        status.resources(delivering: place.path).map { entry in
          (entry: entry, changes: entry.replacedValues.all.filter { Self.replaces($0, place) })
        }
      }
      if resources.contains(where: \.changes.isEmpty), !synced.hasPassed {
        environment.sleep(.seconds(2))
        continue
      }
      if !status.forbidden.isEmpty {
        let kinds = status.forbidden.joined(separator: ", ")
        call.warn("Unknown: whether further pods have the leaked value, because you may not list \(kinds).")
      }
      for (entry, changes) in resources { show(entry, changes, call) }
      return
    }
  }

  private static func replaces(_ value: ReplacedValue, _ place: (path: String, version: Int64)) -> Bool {
    guard let source = value.source, source.kind == .version, source.path == place.path else { return false }
    return Int64(source.id).map { $0 >= place.version } ?? false
  }

  private func show(_ entry: StatusEntry, _ changes: [ReplacedValue], _ call: Invocation) {
    if changes.isEmpty {
      let users = entry.workloads.isEmpty ? "" : " It is used by \(entry.workloads.joined(separator: ", "))."
      return call.warn(
        PlainText.oneLine(
          "Unknown: whether \(entry.kind) \(entry.name) has the leaked value: its Secret has not changed.")
          + PlainText.oneLine(users))
    }
    for outdated in entry.outdatedPods where outdated.missed.contains(where: changes.contains) {
      call.print(PlainText.oneLine("The pod \(outdated.pod.name) still has the leaked value: \(outdated.command)"))
    }
  }
}
