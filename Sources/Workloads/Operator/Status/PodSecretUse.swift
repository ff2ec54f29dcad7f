package import JSONText
internal import Primitives

/// The Secrets that the spec of a pod names.
package struct PodSecretUse {
  private let spec: JSONValue

  /// - Parameter spec: of a pod, or of a workload with a template for pods.
  package init(_ spec: JSONValue) {
    let workload = spec["jobTemplate"]?["spec"] ?? spec
    self.spec = workload["template"]?["spec"] ?? workload
  }

  var all: StringSet {
    var names = list(spec["imagePullSecrets"]).map { $0["name"] }
    names += (containers + list(spec["ephemeralContainers"])).flatMap(variables)
    for volume in list(spec["volumes"]) {
      names += files(volume)
      // Each kind of volume has a member of its own.
      for source in (volume.objectValue?.members ?? []).map(\.value) {
        names += [source["secretName"], source["secretRef"]?["name"], source["nodePublishSecretRef"]?["name"]]
      }
    }
    return StringSet(names.compactMap { $0?.stringValue })
  }

  /// The containers that get the Secret only at their start: as environment variables, or by `subPath`. The kubelet
  /// updates all other files.
  package func containers(startingWith secret: String) -> [String] {
    let volumes = list(spec["volumes"]).filter { files($0).contains(.string(secret)) }.map { $0["name"] }
    return containers.filter { container in
      variables(container).contains(.string(secret))
        || list(container["volumeMounts"]).contains { mount in
          volumes.contains(mount["name"]) && ["subPath", "subPathExpr"].contains { mount[$0] ?? "" != "" }
        }
    }.compactMap { $0["name"]?.stringValue }
  }

  private var containers: [JSONValue] { list(spec["containers"]) + list(spec["initContainers"]) }

  private func variables(_ container: JSONValue) -> [JSONValue?] {
    list(container["env"]).map { $0["valueFrom"]?["secretKeyRef"]?["name"] }
      + list(container["envFrom"]).map { $0["secretRef"]?["name"] }
  }

  private func files(_ volume: JSONValue) -> [JSONValue?] {
    [volume["secret"]?["secretName"]] + list(volume["projected"]?["sources"]).map { $0["secret"]?["name"] }
  }

  private func list(_ value: JSONValue?) -> [JSONValue] { value?.arrayValue ?? [] }
}
