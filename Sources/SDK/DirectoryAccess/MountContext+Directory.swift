package import EngineAPI
package import LDAPClient
internal import Primitives

extension MountContext {
  /// Connects to a directory, as far as the mount may.
  package func openDirectory(_ settings: LDAPSettings) throws(LDAPError) -> any DirectorySession {
    guard !isOffline else { throw LDAPError(.usage, Self.offlineRefusal) }
    return try LDAPConnection.open(settings, access: access)
  }
}
