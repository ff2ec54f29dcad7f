internal import JSONText
internal import Primitives

/// The security context of the agent's containers. It meets the Pod Security Standard "restricted".
struct SecurityContext {
  /// Nil if the cluster chooses it, as OpenShift does.
  let json: JSONValue?

  init(_ annotations: Annotations, _ settings: InjectorSettings, pod: Pod) throws(InjectionError) {
    let userName = "agent-run-as-user"
    let groupName = "agent-run-as-group"
    let sameName = "agent-run-as-same-user"
    var user = try annotations.integer(userName, default: settings.runAsUser)
    let group = try annotations.integer(groupName, default: settings.runAsGroup)
    // A user that the pod names goes before a setting of the installation.
    let isSameUser = try annotations.flag(sameName, default: settings.runsAsSameUser && annotations[userName] == nil)
    let choosesUser = [userName, groupName, sameName].contains { annotations[$0] != nil }
    guard try annotations.flag("agent-set-security-context", default: settings.setsSecurityContext || choosesUser)
    else {
      json = nil
      return
    }
    if isSameUser {
      guard let applicationUser = pod.containers.first?["securityContext"]?["runAsUser"]?.int64Value,
        applicationUser != 0
      else {
        throw InjectionError(
          "\(Annotations.prefix)\(sameName) needs a first container with securityContext.runAsUser, which is not 0")
      }
      user = applicationUser
    }
    json = [
      "runAsUser": .int(user),
      "runAsGroup": .int(group),
      "runAsNonRoot": .bool(user != 0 && group != 0),
      "readOnlyRootFilesystem": true,
      "allowPrivilegeEscalation": false,
      "capabilities": ["drop": ["ALL"]],
      "seccompProfile": ["type": "RuntimeDefault"],
    ]
  }
}
