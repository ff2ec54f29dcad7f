internal import JSONText
internal import Primitives

/// The resources of the agent's containers.
struct ContainerResources {
  let json: JSONValue

  init(_ annotations: Annotations, _ settings: InjectorSettings) throws(InjectionError) {
    var requests: JSONObject = [:]
    var limits: JSONObject = [:]
    for (resource, annotation, setting) in [
      ("cpu", "cpu", settings.cpu), ("memory", "mem", settings.memory),
      ("ephemeral-storage", "ephemeral", settings.ephemeralStorage),
    ] {
      let request = try Self.amount(annotations, "agent-requests-\(annotation)", setting.request)
      let limit = try Self.amount(annotations, "agent-limits-\(annotation)", setting.limit)
      if !request.isEmpty { requests[resource] = .string(request) }
      if !limit.isEmpty { limits[resource] = .string(limit) }
    }
    json = ["requests": .object(requests), "limits": .object(limits)]
  }

  private static func amount(
    _ annotations: Annotations, _ name: String, _ setting: String
  ) throws(InjectionError) -> String {
    guard let text = annotations[name] else { return setting }
    return try Quantity.checked(text, name: Annotations.prefix + name)
  }
}
