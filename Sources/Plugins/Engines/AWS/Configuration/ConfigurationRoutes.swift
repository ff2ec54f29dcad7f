internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

extension AWSMount {
  static let configurationRoutes: [Route<AWSMount>] = [
    Route(
      "config/root", summary: "The credentials of the engine",
      help: "A write changes only the fields that it contains, and username_template."
    ).storing(one: \.rootConfiguration, [.read, .update]),
    Route(
      "config/rotate-root", outbound: [.update], summary: "Replace the engine's access key by a new one",
      [.update: { mount, _ in try mount.rotateRoot() }]),
    Route("config/lease", summary: "The durations of the leases of IAM users")
      .storing(one: \.leaseSettings, [.read, .update], writes: .whole),
  ]

  private func rotateRoot() throws -> Reply {
    do {
      let users = try service(.users)
      guard let old = try rootConfiguration.get(), old.secretKey != nil else {
        throw EngineError.invalid("the engine has no access key of its own to rotate")
      }
      // Without a name, the new key is for the user that asks.
      let key = try users.newKey([])
      let isCurrent = try storage.transaction { transaction -> Bool in
        guard var current = try rootConfiguration.get(in: &transaction), current.accessKeyID == old.accessKeyID
        else { return false }
        current.accessKeyID = key.id
        current.secretKey = key.secret
        rootConfiguration.put(current, in: &transaction)
        return true
      }
      try users.call(
        "DeleteAccessKey", [("AccessKeyId", isCurrent ? old.accessKeyID : key.id)], accepting: "NoSuchEntity")
      return .data(["access_key": .string(isCurrent ? key.id : old.accessKeyID)])
    } catch let error as AccountError { throw error.response }
  }
}
