package import KubernetesClient
internal import Primitives
package import Reconciliation

/// Performs what reconcilers ask for.
struct ActionPerformer: Sendable {
  let api: any KubernetesAPI
  let sessions: SessionPool
  let events: any EventSink
  let calendar: WallClock
  /// Called with each object that was written, and with its type.
  let wrote: @Sendable (ResourceType, KubernetesObject) -> Void
  let deleted: @Sendable (ResourceType, ObjectName, _ uid: String) -> Void
  /// The logins with which an object has sent requests before its running attempt.
  let recentLogins: @Sendable (ObjectKey) -> [String]
  /// Whether objects other than this one have leases of the login.
  let isLoginUsed: @Sendable (_ login: String, ObjectKey) -> Bool

  func perform(_ action: Action, for object: KubernetesObject, _ key: ObjectKey, _ limit: WorkLimit) -> ActionResult {
    do throws(KubernetesError) {
      switch action {
      case .get(let type, let name): return .object(try api.get(type, name))
      case .create(let type, let object):
        let created = try api.create(type, object)
        return object.isDryRun ? .object(created) : written(type, created)
      case .replace(let type, let object, let subresource):
        return written(type, try api.replace(type, object, subresource: subresource))
      case .patch(let type, let name, let patch, let subresource):
        return written(type, try api.patch(type, name, patch, subresource: subresource))
      case .delete(let type, let name, let uid, let version):
        try api.delete(type, name, uid: uid, resourceVersion: version)
        deleted(type, name, uid)
        return .done
      case .report(let event):
        events.record(event, for: object)
        return .done
      case .reportAt(let other, let event):
        events.record(event, for: other)
        return .done
      case .list(let type, let namespace, let selector):
        return .objects(try api.list(type, namespace: namespace, selector: selector).objects)
      case .listConsumers(let secret): return .consumers(try api.consumers(of: secret))
      case .evict(let pod):
        try api.evict(pod)
        return .done
      case .readClock: return .time(calendar.now())
      case .request, .logIn, .probe, .requestWithCurrentLogin, .logOut: return performOnServer(action, key, limit)
      }
    } catch { return .kubernetesError(error) }
  }

  private func written(_ type: ResourceType, _ object: KubernetesObject) -> ActionResult {
    wrote(type, object)
    return .object(object)
  }

  private func performOnServer(_ action: Action, _ key: ObjectKey, _ limit: WorkLimit) -> ActionResult {
    do throws(ServerError) {
      switch action {
      case .request(let request): return .response(try sessions.send(request, limit, after: recentLogins(key)))
      case .logIn(let login): return .response(try sessions.logIn(login, limit, after: recentLogins(key)))
      case .probe(let connection): try sessions.probe(connection, limit)
      case .requestWithCurrentLogin(let id, let path, let body, let namespace):
        try sessions.send(id: id, path, body, namespace: namespace)
      case .logOut(let id):
        if isLoginUsed(id, key) { throw .configuration("other resources use the login") }
        try sessions.logOut(id: id)
      default: break
      }
      return .done
    } catch { return .serverError(error) }
  }
}

/// Records Events at objects.
package protocol EventSink: Sendable {
  func record(_ event: ObjectEvent, for object: KubernetesObject)
}
