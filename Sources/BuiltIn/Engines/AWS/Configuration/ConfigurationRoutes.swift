internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

extension AWSMount {
  static let configurationRoutes: [Route<AWSMount>] = [
    Route(
      "config/root", summary: "The credentials of the engine",
      help: "A write changes only the fields that it contains, and username_template."
    ).storing(one: \.rootConfiguration, [.read, .update]) { mount, configuration, _ in
      let key = configuration.accessKeyID
      if try key != mount.rootConfiguration.get()?.accessKeyID, let name = try mount.staticRole(withKey: key) {
        throw EngineError.invalid("the static role \"\(name)\" has this key, and would lock the engine out")
      }
      mount.rotations.conflicts.invalidate()
      return .none
    },
    Route(
      "config/rotate-root", outbound: [.update], summary: "Replace the engine's access key by a new one",
      [.update: { mount, _ in try mount.rotateRoot() }]),
    Route("config/lease", summary: "The durations of the leases of IAM users")
      .storing(one: \.leaseSettings, [.read, .update], writes: .whole),
  ]
}
