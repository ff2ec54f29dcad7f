internal import Primitives

/// Whether a mount is a secrets engine or an auth method.
package enum MountClass: String, Choice { case secret, auth }

/// A kind of engine that can be mounted. The program passes a list of them to the kernel; there is no global registry.
package struct EngineType: Sendable {
  /// The `type` of the mount, for example `kv`.
  package let name: String
  package let mountClass: MountClass
  /// The value of `running_plugin_version`.
  package let version: String
  /// The node mounts exactly one engine of this type itself. Clients cannot enable another one.
  package let isSingleton: Bool
  /// The engine's own records expire, so its calls get a time that never goes back. Other engines get the time of the
  /// calendar, because they deal with the times of other systems, such as those of certificates.
  package let hasExpiries: Bool
  /// The database plugins (`plugin_name`) that mounts of this type support, for the plugin catalogue.
  package let databasePlugins: [String]
  /// Needed if its schemas declare contradictions. See `contradiction(at:in:replacing:)`.
  let engine: (any Engine.Type)?
  /// Creates the engine for a mount. If the type has variants, the mount's options select one.
  package let make: @Sendable (MountContext) throws -> MountedEngine

  package init(
    name: String, mountClass: MountClass, version: String, isSingleton: Bool = false, hasExpiries: Bool = false,
    databasePlugins: [String] = [], engine: (any Engine.Type)? = nil,
    make: @escaping @Sendable (MountContext) throws -> MountedEngine
  ) {
    self.name = name
    self.mountClass = mountClass
    self.version = version
    self.isSingleton = isSingleton
    self.hasExpiries = hasExpiries
    self.databasePlugins = databasePlugins
    self.engine = engine
    self.make = make
  }
}
