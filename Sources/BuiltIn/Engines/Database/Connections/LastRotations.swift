internal import EngineAPI
internal import Primitives

extension DatabaseMount: RotatingEngine {
  func lastRotations() throws -> [LastRotation] {
    let logins = try connections.names().compactMap { name -> LastRotation? in
      guard let record = try connections[name].get() else { return nil }
      let mayBeRotated = record.isPasswordRotated != false && record.secrets["password"] != nil
      guard record.lastRotation != nil || mayBeRotated else { return nil }
      return LastRotation("config/" + name, at: record.lastRotation, isOwnLogin: true)
    }
    let accounts = try staticRoles.names().compactMap { name -> LastRotation? in
      guard let time = try staticRoles[name].get()?.lastRotation else { return nil }
      return LastRotation("static-roles/" + name, at: time)
    }
    return logins + accounts
  }
}
