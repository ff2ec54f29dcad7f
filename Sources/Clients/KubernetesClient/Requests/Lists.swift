internal import JSONText
internal import Primitives

extension APIServerClient {
  private static let pageSize = 500

  package func list(
    _ type: ResourceType, namespace: String?, selector: String
  ) throws(KubernetesError) -> (objects: [KubernetesObject], resourceVersion: String) {
    try list(WatchScope(type, namespace: namespace, selector: selector))
  }

  package func list(
    _ type: ResourceType, namespace: String?, where isWanted: (KubernetesObject) -> Bool
  ) throws(KubernetesError) -> [KubernetesObject] {
    try list(WatchScope(type, namespace: namespace), where: isWanted).objects
  }

  package func listWithManagers(_ type: ResourceType, namespace: String?) throws(KubernetesError) -> [KubernetesObject]
  {
    var scope = WatchScope(type, namespace: namespace)
    scope.keepsManagedFields = true
    return try list(scope).objects
  }

  func list(
    _ scope: WatchScope, where isWanted: (KubernetesObject) -> Bool = { _ in true }
  ) throws(KubernetesError) -> (objects: [KubernetesObject], resourceVersion: String) {
    try inServedVersion(of: scope.type) { type throws(KubernetesError) in
      try readPages(scope.with(type), where: isWanted)
    }
  }

  private func readPages(
    _ scope: WatchScope, where isWanted: (KubernetesObject) -> Bool
  ) throws(KubernetesError) -> (objects: [KubernetesObject], resourceVersion: String) {
    var objects: [KubernetesObject] = []
    var continuing = ""
    var size = Self.pageSize
    var hasStartedAgain = false
    while true {
      let page: JSONValue
      do throws(KubernetesError) {
        page = try perform(try scope.listCall(size: size, continuing: continuing))
      } catch {
        if error.reason == KubernetesError.tooLargeResponse, size > 1 {
          size = max(1, size / 8)
          continue
        }
        // The API server keeps old versions, and with them the rest of a list, only for some minutes.
        if error.isExpired, !continuing.isEmpty, !hasStartedAgain {
          hasStartedAgain = true
          objects = []
          continuing = ""
          continue
        }
        throw error
      }
      // Whoever takes another program's response for an empty list believes that all objects were deleted.
      guard page["items"] != nil || page["metadata"]?["resourceVersion"] != nil else {
        throw KubernetesError(status: 0, "the Kubernetes API server sent no list of \(scope.type.plural)")
      }
      for item in page["items"]?.arrayValue ?? [] {
        if let object = item.objectValue.map(scope.complete), scope.hasImage(object), isWanted(object) {
          objects.append(object)
        }
      }
      continuing = page["metadata"]?["continue"]?.stringValue ?? ""
      if continuing.isEmpty { return (objects, page["metadata"]?["resourceVersion"]?.stringValue ?? "") }
    }
  }
}

extension WatchScope {
  func with(_ type: ResourceType) -> WatchScope {
    var scope = self
    scope.type = type
    return scope
  }

  fileprivate func hasImage(_ pod: KubernetesObject) -> Bool {
    guard let image else { return true }
    return pod.spec["containers"]?.arrayValue?.contains { $0["image"]?.stringValue?.contains(image) == true } == true
  }

  func listCall(size: Int, continuing: String) throws(KubernetesError) -> APICall {
    var call = try call("PartialObjectMetadataList")
    call.query.append(("limit", String(size)))
    if !continuing.isEmpty { call.query.append(("continue", continuing)) }
    return call
  }

  func watchCall(from version: String, seconds: Int64) throws(KubernetesError) -> APICall {
    var call = try call("PartialObjectMetadata")
    call.query += [
      ("watch", "true"), ("allowWatchBookmarks", "true"), ("resourceVersion", version),
      ("timeoutSeconds", String(seconds)),
    ]
    return call
  }

  private func call(_ metadataKind: String) throws(KubernetesError) -> APICall {
    var call = APICall(method: "GET", path: try type.path(namespace: namespace))
    if !selector.isEmpty { call.query.append(("labelSelector", selector)) }
    if let name { call.query.append(("fieldSelector", "metadata.name=" + name)) }
    // Without another type to choose from, the API server never sends whole objects instead.
    if onlyMetadata { call.accept = "application/json;as=\(metadataKind);g=meta.k8s.io;v=v1" }
    return call
  }

  /// Adds what the API server leaves out in lists.
  func complete(_ object: JSONObject) -> KubernetesObject {
    var object = KubernetesObject(object)
    object["apiVersion"] = .string(type.apiVersion)
    object["kind"] = .string(type.kind)
    if !keepsManagedFields { object.metadata["managedFields"] = nil }
    return object
  }
}
