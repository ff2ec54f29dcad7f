internal import JSONText
package import KubernetesClient
package import Primitives

/// Creates the CRDs that the cluster lacks, and upgrades Coffer's own. Returns when the API server serves them.
///
/// - Parameters:
///   - adopts: makes the CRDs of other installations Coffer's own. Otherwise they stay as they are.
///   - pause: waits between two looks.
///   - report: receives a line for each CRD that was changed or could not be, and for each that limits Coffer.
package func installDefinitions(
  _ api: any KubernetesAPI, for families: [ResourceFamily] = ResourceFamily.allCases, adopts: Bool = false,
  pause: (TimeSpan) -> Void = WallClock.sleep, report: (String) -> Void = { _ in }
) throws(KubernetesError) {
  var created: [ResourceDefinition] = []
  for var definition in families.flatMap(\.definitions) {
    if families.contains(.eso), definition.group == ResourceFamily.vso.group {
      definition.shortNames = VaultSecretsDefinitions.shortNames[definition.type].map { [$0] } ?? []
    }
    if try install(definition, adopts: adopts, api, report) { created.append(definition) }
  }
  for definition in created { try waitUntilServed(definition, api, pause) }
}

/// - Returns: whether the definition is new or changed.
private func install(
  _ definition: ResourceDefinition, adopts: Bool, _ api: any KubernetesAPI, _ report: (String) -> Void
) throws(KubernetesError) -> Bool {
  let type = ResourceType.customResourceDefinition
  var conflicts = 0
  while true {
    do throws(KubernetesError) {
      guard let existing = try api.get(type, ObjectName(name: definition.name)) else {
        _ = try api.create(type, definition.object)
        report("created the resource definition \(definition.name)")
        return true
      }
      let installed = InstalledDefinition(definition: definition, object: existing)
      guard installed.isOwn else {
        guard adopts else {
          if let line = installed.problem ?? installed.adviceOnVersions { report(line) }
          return false
        }
        _ = try api.replace(type, try installed.adopted(), subresource: "")
        report("adopted the resource definition \(definition.name)")
        return true
      }
      let merged = DefinitionMerge.union(existing, definition.object)
      if merged == existing { return false }
      _ = try api.replace(type, merged, subresource: "")
      report("extended the resource definition \(definition.name)")
      return true
    } catch {
      // An administrator may have kept this right. Existing definitions can be enough.
      if error.status == 403 {
        report("the resource definition \(definition.name) stays as it is: \(error)")
        return false
      }
      // Another replica or operator changed it meanwhile.
      conflicts += 1
      if error.status != 409 || conflicts > 5 { throw error }
    }
  }
}

func waitUntilServed(
  _ definition: ResourceDefinition, _ api: any KubernetesAPI, _ pause: (TimeSpan) -> Void
) throws(KubernetesError) {
  for _ in 0..<100 {
    let object = try api.get(.customResourceDefinition, ObjectName(name: definition.name))
    let conditions = object?.status["conditions"]?.arrayValue ?? []
    if conditions.contains(where: { $0["type"] == "Established" && $0["status"] == "True" }) { return }
    pause(.milliseconds(100))
  }
  throw KubernetesError(status: 0, "the Kubernetes API server does not serve \(definition.name) yet")
}
