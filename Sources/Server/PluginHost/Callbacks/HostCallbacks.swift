internal import EngineAPI
internal import GRPC
internal import Primitives
internal import Protobuf

/// Responds to the calls that a plugin makes back, during requests and between them. The socket on which a call arrives
/// alone decides which mount it reaches.
struct HostCallbacks: Sendable {
  private let storage: PluginStorage
  private let system: SystemView

  /// Storage and journal are nil in a trial run.
  init(storage: StorageView?, journal: RequestJournal? = nil, system: SystemView) {
    self.storage = PluginStorage(view: storage, journal: journal)
    self.system = system
  }

  func respond(to method: String, _ bytes: [UInt8]) throws(GRPCStatus) -> [UInt8] {
    do {
      let request = try ProtobufMessage(bytes)
      guard let reply = try storage.respond(to: method, request) ?? system.respond(to: method, request) else {
        throw GRPCStatus(.unimplemented, "Coffer does not offer \(PluginFailure.shortened(method)) to plugins")
      }
      return reply.encoded
    } catch {
      throw error as? GRPCStatus ?? GRPCStatus(.internal, (error as? EngineError)?.description ?? "internal error")
    }
  }
}
