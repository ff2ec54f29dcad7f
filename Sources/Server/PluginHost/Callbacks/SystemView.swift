internal import EngineAPI
internal import PluginAPI
internal import Primitives
internal import Protobuf
internal import SecretMemory

/// The SDK's service `SystemView`: what a plugin can ask about its mount and the server.
struct SystemView: Sendable {
  /// The bits by which Vault says that both kinds of replication are disabled.
  private static let withoutReplication: Int64 = 12288

  let serverVersion: String
  /// Nil in a trial run.
  let mount: (context: MountContext, services: PluginServices)?

  /// Nil for a method that the server does not offer.
  func respond(to method: String, _ request: ProtobufMessage) throws -> ProtobufWriter? {
    var reply = ProtobufWriter()
    switch method {
    case "/pb.SystemView/ReplicationState": reply.int(1, Self.withoutReplication)
    case "/pb.SystemView/DefaultLeaseTTL": reply.int(1, mount?.context.settings().defaultTTL.nanoseconds ?? 0)
    case "/pb.SystemView/MaxLeaseTTL": reply.int(1, mount?.context.settings().maxTTL.nanoseconds ?? 0)
    case "/pb.SystemView/PluginEnv": reply.message(1) { $0.text(1, String(serverVersion.prefix { $0 != "+" })) }
    case "/pb.SystemView/ClusterInfo":
      let cluster = try mount?.services.cluster()
      reply.text(1, cluster?.name ?? "")
      reply.text(2, cluster?.id ?? "")
    case "/pb.SystemView/GeneratePasswordFromPolicy":
      guard let password = try mount?.context.password(request.text(1)) else { return nil }
      password.withBytes { reply.bytes(1, $0) }
    case "/pb.SystemView/EntityInfo":
      if let entity = mount?.services.entity(request.text(1)) { reply.message(1) { Self.write(entity, to: &$0) } }
    case "/pb.SystemView/GroupsForEntity":
      for group in mount?.services.entity(request.text(1))?.groups ?? [] {
        reply.message(1) { Self.write(group, fields: (id: 1, name: 2, metadata: 3, namespace: 4), to: &$0) }
      }
    // The SDK ends a rotation job whenever a configuration has no schedule, so that has to succeed.
    case "/pb.SystemView/DeregisterRotationJob", "/pb.SystemView/Tainted", "/pb.SystemView/CachingDisabled",
      "/pb.SystemView/MlockEnabled", "/pb.SystemView/LocalMount", "/pb.Events/SendEvent",
      "/pb.Observations/RecordObservation":
      break
    default: return nil
    }
    return reply
  }

  private static func write(_ entity: PluginEntity, to message: inout ProtobufWriter) {
    write(entity.named, fields: (id: 1, name: 2, metadata: 4, namespace: 6), to: &message)
    message.bool(5, entity.isDisabled)
    for alias in entity.aliases {
      message.message(3) { message in
        message.text(1, alias.mountType)
        message.text(2, alias.mountAccessor)
        write(alias.named, fields: (id: 5, name: 3, metadata: 4, namespace: 6), to: &message)
        message.map(7, alias.customMetadata)
      }
    }
  }

  private static func write(
    _ named: PluginEntity.Named, fields: (id: Int, name: Int, metadata: Int, namespace: Int),
    to message: inout ProtobufWriter
  ) {
    message.text(fields.id, named.id)
    message.text(fields.name, named.name)
    message.map(fields.metadata, named.metadata)
    message.text(fields.namespace, "root")
  }
}
