internal import DirectoryAccess
internal import EngineAPI
internal import Primitives

extension LDAPMethod: RotatingEngine {
  func lastRotations() throws -> [LastRotation] { try account.lastRotations() }
}
