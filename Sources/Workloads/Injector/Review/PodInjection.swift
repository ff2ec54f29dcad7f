internal import JSONText
internal import Primitives

extension Pod {
  /// Adds the agent with its volumes, and mounts the secrets into the pod's containers.
  mutating func add(_ request: AgentRequest) throws(InjectionError) {
    let present = volumes.map { $0["name"]?.stringValue ?? "" }
    volumes += request.volumes.filter { !present.contains($0["name"]?.stringValue ?? "") }

    let mounts = request.secretVolumes.mounts
    containers = containers.map { container in
      let isSelected = request.selectedContainers?.contains(container["name"]?.stringValue ?? "") ?? true
      return isSelected ? Self.mounting(mounts, in: container) : container
    }
    var added: [JSONObject] = []
    if request.placement.hasInitContainer { added.append(try request.initContainer()) }
    switch request.placement.sidecar {
    case .none: break
    case .container: containers.append(try request.sidecar())
    case .native: added.append(try request.sidecar())
    }
    let own = initContainers.map { Self.mounting(mounts, in: $0) }
    initContainers = request.placement.isFirst ? added + own : own + added

    if let shares = request.sharesProcessNamespace {
      if let current = spec["shareProcessNamespace"]?.boolValue, current != shares {
        throw InjectionError(
          "the pod's shareProcessNamespace contradicts \(Annotations.prefix)agent-share-process-namespace")
      }
      spec["shareProcessNamespace"] = .bool(shares)
    }
    annotate(Annotations.prefix + Annotations.status, "injected")
    // OpenBao's injector would add a second agent otherwise.
    if metadata["annotations"]?[Annotations.openBaoPrefix + "agent-inject"] != nil {
      annotate(Annotations.openBaoPrefix + Annotations.status, "injected")
    }
  }

  private static func mounting(_ mounts: [JSONObject], in container: JSONObject) -> JSONObject {
    var container = container
    let present = list(container, "volumeMounts")
    let new = mounts.filter { !present.contains($0) }
    if !new.isEmpty { container["volumeMounts"] = .array((present + new).map { .object($0) }) }
    return container
  }
}
