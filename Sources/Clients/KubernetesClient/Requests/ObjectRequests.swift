internal import HTTPClientAPI
internal import JSONText
package import Primitives
internal import SecretMemory

extension APIServerClient: KubernetesAPI {
  package func get(_ type: ResourceType, _ name: ObjectName) throws(KubernetesError) -> KubernetesObject? {
    do throws(KubernetesError) {
      return try inServedVersion(of: type) { type throws(KubernetesError) in
        try perform(APICall(method: "GET", path: try type.path(name)), for: type)
      }
    } catch {
      if error.isMissingObject { return nil }
      throw error
    }
  }

  package func create(_ type: ResourceType, _ object: KubernetesObject) throws(KubernetesError) -> KubernetesObject {
    try write("POST", type, object) { type throws(KubernetesError) in
      try type.path(namespace: type.isNamespaced ? object.name.namespace : nil)
    }
  }

  package func replace(
    _ type: ResourceType, _ object: KubernetesObject, subresource: String
  ) throws(KubernetesError) -> KubernetesObject {
    try write("PUT", type, object) { type throws(KubernetesError) in
      try type.path(object.name, subresource: subresource)
    }
  }

  private func write(
    _ method: String, _ type: ResourceType, _ object: KubernetesObject,
    path: (ResourceType) throws(KubernetesError) -> String
  ) throws(KubernetesError) -> KubernetesObject {
    try inServedVersion(of: type) { served throws(KubernetesError) in
      var json = object.json
      if type.olderVersion != nil { json["apiVersion"] = .string(served.apiVersion) }
      var call = APICall(method: method, path: try path(served), body: .object(json))
      if !object.fieldManager.isEmpty { call.query = [("fieldManager", object.fieldManager)] }
      if object.isDryRun { call.query.append(("dryRun", "All")) }
      return try perform(call, for: served)
    }
  }

  package func patch(
    _ type: ResourceType, _ name: ObjectName, _ patch: KubernetesPatch, subresource: String
  ) throws(KubernetesError) -> KubernetesObject {
    var call = APICall(method: "PATCH", path: "")
    switch patch {
    case .merge(let change):
      call.body = .object(change)
      call.contentType = "application/merge-patch+json"
    case .strategicMerge(let change):
      call.body = .object(change)
      call.contentType = "application/strategic-merge-patch+json"
    case .json(let operations):
      call.body = .array(operations)
      call.contentType = "application/json-patch+json"
    case .apply(let object, let manager, let force):
      call.body = .object(object)
      // JSON is YAML, too.
      call.contentType = "application/apply-patch+yaml"
      call.query = [("fieldManager", manager), ("force", String(force))]
    }
    return try inServedVersion(of: type) { type throws(KubernetesError) in
      call.path = try type.path(name, subresource: subresource)
      return try perform(call, for: type)
    }
  }

  package func delete(
    _ type: ResourceType, _ name: ObjectName, uid: String, resourceVersion: String
  ) throws(KubernetesError) {
    var conditions: JSONObject = [:]
    if !uid.isEmpty { conditions["uid"] = .string(uid) }
    if !resourceVersion.isEmpty { conditions["resourceVersion"] = .string(resourceVersion) }
    var options: JSONObject = ["apiVersion": "v1", "kind": "DeleteOptions", "propagationPolicy": "Background"]
    if !conditions.isEmpty { options["preconditions"] = .object(conditions) }
    do throws(KubernetesError) {
      _ = try inServedVersion(of: type) { type throws(KubernetesError) in
        try perform(APICall(method: "DELETE", path: try type.path(name), body: .object(options)))
      }
    } catch {
      if !error.isMissingObject { throw error }
    }
  }

  package func token(
    _ account: ObjectName, audiences: [String], lifetime: TimeSpan
  ) throws(KubernetesError) -> AccountToken {
    var spec: JSONObject = ["expirationSeconds": .int(lifetime.seconds)]
    if !audiences.isEmpty { spec["audiences"] = .strings(audiences) }
    let path = try ResourceType.serviceAccount.path(account, subresource: "token")
    let response = try perform(
      APICall(
        method: "POST", path: path,
        body: ["apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": .object(spec)]))
    guard let token = response["status"]?["token"]?.stringValue, !token.isEmpty,
      let expires = Timestamp(rfc3339: response["status"]?["expirationTimestamp"]?.stringValue ?? "")
    else {
      throw KubernetesError(status: 0, "the Kubernetes API server sent no token for the ServiceAccount \(account)")
    }
    return AccountToken(token: SecretBytes(copying: token.utf8), expires: expires)
  }

  private func perform(_ call: APICall, for type: ResourceType) throws(KubernetesError) -> KubernetesObject {
    // The lease decides who is the leader, so it does not wait for slow requests of other kinds.
    guard let object = try perform(call, isUrgent: type == .lease).objectValue,
      object["metadata"]?.objectValue != nil
    else {
      throw KubernetesError(status: 0, "the Kubernetes API server sent no object for \(call.method) \(call.path)")
    }
    return KubernetesObject(object)
  }
}
