internal import EngineAPI
internal import Primitives

extension AWSMount: RotatingEngine {
  func lastRotations() throws -> [LastRotation] {
    let roles = try staticRoles.names().compactMap { name -> LastRotation? in
      guard let role = try staticRoles[name].get() else { return nil }
      return LastRotation(StaticRole.folder + name, at: role.due - role.period)
    }
    guard let time = try rootConfiguration.get()?.lastRotation else { return roles }
    return [LastRotation("config/root", at: time, isOwnLogin: true)] + roles
  }
}
