package import EngineAPI
internal import Primitives

extension Namespace {
  /// False for the routes of `sys/` that concern the whole server, unless this is the root.
  package func offers(_ route: MountedEngine.BoundRoute, of mount: Mount) -> Bool {
    id.isRoot || route.traits.contains(.everyNamespace) || mount.type.name != BuiltinMounts.system
  }

  package func routes(of mount: Mount) -> [MountedEngine.BoundRoute] {
    mount.engine.routes.filter { offers($0, of: mount) }
  }
}
