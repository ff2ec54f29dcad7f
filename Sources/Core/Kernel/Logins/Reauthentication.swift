package import EngineAPI
internal import Primitives
internal import Tokens

extension Session {
  package func reauthenticate(mountAccessor: String, name: String, login: () throws -> Reply) throws {
    // Only a login at this mount has passed the second factors that the mount requires. And the maker of any other
    // token can choose its metadata.
    guard let namespace, let mount = namespace.mounts.mount(accessor: mountAccessor)?.entry,
      token?.namespaceID == namespace.id, token?.path.hasPrefix(mount.requestPath) == true
    else { throw EngineError.denied("this needs a token from a login with this auth method") }
    _ = try namespace.logins.guarded(mount, now: min(inbound.received, node.time.settled), name: { name }, login: login)
  }
}
