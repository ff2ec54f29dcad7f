internal import EngineAPI
internal import Primitives

/// A write with `If-None-Match: *` creates an object, and never replaces one. A client cannot make sure of that by
/// reading first: it may lack the right, and another client can be faster.
extension Exchange {
  var isCreateOnly: Bool {
    operation.isWrite && (approved?.call.isCreateOnly ?? request.headers.values("if-none-match").contains("*"))
  }

  func createOnly(_ route: MountedEngine.BoundRoute, in mount: Mount, write: () throws -> Reply) throws -> Reply {
    guard route.supportsCreateOnly else {
      throw EngineError.invalid("this path does not support If-None-Match; nothing was written")
    }
    return try mount.creation.withLock { _ in
      if try Blocking.run({ try wouldReplace(route) }) {
        throw EngineError(status: 412, messages: ["this exists already; nothing was written"])
      }
      return try write()
    }
  }

  private func wouldReplace(_ route: MountedEngine.BoundRoute) throws -> Bool {
    let call = call
    if let exists = route.exists { return try exists(call) }
    // A route such as `identity/group` has the name in its body, and its objects below itself.
    let places = route.isObject ? [rest] : try route.otherPaths?(call).filter { $0.hasPrefix(rest + "/") } ?? []
    return try places.contains { place in
      do {
        return try namespace.ask(.read, mountPoint + place, for: call) != nil
      } catch let error as EngineError where error.status == 400 {
        // As in Vault, some routes have this status for an object that does not exist.
        return false
      }
    }
  }
}
