internal import ExternalSecrets
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions
internal import VaultSecrets
internal import WorkloadAccess
internal import WorkloadStatus

/// Warns of workloads that would keep a login after its lease has ended, and of restarts that would find no workload.
struct RestartCheck {
  /// Jobs are missing, because they cannot be restarted, and mostly end before their lease.
  private static let restartable: StringMap<String> = [
    "Deployment": "Deployment", "StatefulSet": "StatefulSet", "DaemonSet": "DaemonSet", "Rollout": "argo.Rollout",
  ]

  private let cluster: ManifestCluster
  private let workloads: [(target: RestartTarget, object: KubernetesObject)]

  init(_ objects: [KubernetesObject]) {
    cluster = ManifestCluster(objects)
    workloads = objects.compactMap { object in
      Self.restartable[object.kind].map { (RestartTarget(kind: $0, name: object.name), object) }
    }
  }

  func findings(for resource: KubernetesObject) -> [ManifestFinding] {
    let restarts = DeclaredRestarts(of: resource)
    let targets = restarts.targets
    var warnings =
      (restarts.hint.map { [$0] } ?? [])
      + targets.filter { !workloads.map(\.target).contains($0) }.map { target in
        let other = workloads.first { $0.target.name == target.name }.map { ", but \($0.target.reference)" }
        return "the manifests have no \(target.reference) to restart\(other ?? "")"
      }
    warnings += workloads.filter {
      targets.contains($0.target) && $0.object.spec["updateStrategy"]?["type"] == "OnDelete"
    }
    .map { "\($0.target.reference) has the update strategy OnDelete, so a restart replaces none of its pods" }
    if let secret = secretWithLogin(of: resource) {
      let place =
        resource.kind == ResourceType.externalSecret.kind
        ? "the annotation \(ExternalSecret.restartAnnotation)" : "rolloutRestartTargets"
      for (target, workload) in workloads where target.name.namespace == resource.name.namespace {
        guard !targets.contains(target), !Self.hasReloader(workload, for: secret),
          !restarts.findsTargets || RestartTarget.isManagedByOthers(workload),
          !PodSecretUse(.object(workload.spec)).keysAtStart(of: secret).isEmpty
        else { continue }
        warnings.append(
          "\(target.reference) reads the login in the Secret \(secret) only at its start, and nothing restarts it "
            + "before the lease ends: add it to \(place)")
      }
    }
    return warnings.map { ManifestFinding(.warning, $0) }
  }

  private func secretWithLogin(of resource: KubernetesObject) -> String? {
    let find = { [cluster] (type: ResourceType, name: ObjectName) in cluster.object(ObjectKey(type, name)) }
    if resource.kind == ResourceType.externalSecret.kind {
      let origins = SecretOrigins(resource, find: find)
      return origins.generatorPaths.contains(where: CredentialPaths.issuesLogins) ? origins.target : nil
    }
    guard resource.kind == ResourceType.vaultDynamicSecret.kind,
      CredentialPaths.issuesLogins(VaultResources.secretPath(of: resource, find: find))
    else { return nil }
    return resource.spec["destination"]?["name"]?.stringValue
  }

  /// Whether Stakater's Reloader restarts the workload when this Secret changes.
  private static func hasReloader(_ workload: KubernetesObject, for secret: String) -> Bool {
    let named = (workload.annotations["secret.reloader.stakater.com/reload"] ?? "").split(separator: ",")
    return named.contains { String($0).trimmingWhitespace() == secret }
      || ["reloader.stakater.com/auto", "secret.reloader.stakater.com/auto", "reloader.stakater.com/search"].contains {
        workload.annotations[$0] == "true"
      }
  }
}
