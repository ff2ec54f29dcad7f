package import JSONText
package import KubernetesClient
package import Primitives

/// Something that a reconciler needs from outside.
package enum Action: Sendable {
  /// Reads the object from the API server. Use it for objects that are not watched, and before anything that must not
  /// happen twice.
  case get(ResourceType, ObjectName)
  case create(ResourceType, KubernetesObject)
  case replace(ResourceType, KubernetesObject, subresource: String)
  case patch(ResourceType, ObjectName, KubernetesPatch, subresource: String)
  case delete(ResourceType, ObjectName, uid: String, resourceVersion: String)
  case request(ServerRequest)
  /// Logs in if necessary. The response has no content but `tokenID`.
  case logIn(LoginSettings)
  /// Asks whether something responds there, without a login. A sealed server does.
  case probe(ServerConnection)
  /// Sends a request with a login that the operator already has. For cleaning up: the account may be gone.
  case requestWithCurrentLogin(id: String, path: String, body: JSONObject, namespace: String)
  /// Revokes the token of a login with all its leases. Fails if other objects use it.
  case logOut(id: String)
  /// Records an Event at the object that is reconciled.
  case report(ObjectEvent)
  /// Records an Event at another object.
  case reportAt(KubernetesObject, ObjectEvent)
  /// Lists objects that are not watched.
  case list(ResourceType, namespace: String, selector: String)
  /// Lists the pods that take keys of this Secret at their start.
  case listConsumers(secret: ObjectName)
  /// Asks the Eviction API, which respects disruption budgets.
  case evict(pod: KubernetesObject)
  case readClock
}

package struct ObjectEvent: Sendable, Equatable {
  package var isWarning: Bool
  package var reason: String
  package var message: String

  package init(isWarning: Bool = false, reason: String, message: String) {
    self.isWarning = isWarning
    self.reason = reason
    self.message = message
  }
}

package enum ActionResult: Sendable {
  case object(KubernetesObject?)
  case objects([KubernetesObject])
  case consumers([SecretConsumer])
  case response(ServerResponse)
  case time(Timestamp)
  case done
  case kubernetesError(KubernetesError)
  case serverError(ServerError)
}

/// Why a step of a reconciler has failed.
package enum Interruption: Error, Sendable {
  case kubernetes(KubernetesError)
  case server(ServerError)
  /// The object, or one that it refers to, is wrong. `reason` is the reason of the Event.
  case failed(reason: String, String)

  package var description: String {
    switch self {
    case .kubernetes(let error): error.description
    case .server(let error): error.description
    case .failed(_, let text): text
    }
  }
}
