internal import DirectoryAccess
internal import EngineAPI

extension LDAPMethod: RotatingEngine {
  func lastRotations() throws -> [LastRotation] { try account.lastRotations() }
}
