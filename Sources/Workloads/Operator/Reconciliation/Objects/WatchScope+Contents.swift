package import KubernetesClient
internal import Primitives

extension WatchScope {
  /// Whether the watch reports this object. Only selectors of the form `name=value,name=value` are supported.
  package func contains(_ object: KubernetesObject) -> Bool {
    if let namespace, object.name.namespace != namespace { return false }
    let labels = object.labels
    return selector.split(separator: ",").allSatisfy { part in
      let sides = part.split(separator: "=", maxSplits: 1).map(String.init)
      return sides.count == 2 && labels[sides[0]] == sides[1]
    }
  }
}
