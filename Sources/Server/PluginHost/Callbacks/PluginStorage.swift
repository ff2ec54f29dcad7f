internal import EngineAPI
internal import Primitives
internal import Protobuf
internal import StorageAPI

/// The SDK's service `Storage`, over the plugin's folder of its mount.
struct PluginStorage: Sendable {
  /// Without one, nothing is found and nothing can be written.
  let view: StorageView?
  var journal: RequestJournal?

  /// Nil for a method of another service.
  func respond(to method: String, _ request: ProtobufMessage) throws -> ProtobufWriter? {
    switch method {
    case "/pb.Storage/Get":
      return reply(errorField: 2) { reply in
        let key = try Self.checked(request.text(1))
        guard !key.isEmpty, let value = try view?.get(key) else { return }
        reply.message(1) { entry in
          entry.text(1, key)
          entry.bytes(2, value.bytes)
        }
      }
    // OpenBao's SDK adds pages. A request for the whole list lacks their fields.
    case "/pb.Storage/List", "/pb.Storage/ListPage":
      let after = request.text(2)
      let limit = request.int(3)
      return reply(errorField: 2) { reply in
        let names = try view?.list(
          Self.checked(request.text(1)), after: after.isEmpty ? nil : after, limit: limit > 0 ? Int(limit) : .max)
        reply.texts(1, names ?? [])
      }
    case "/pb.Storage/Put":
      let entry = try request.message(1)
      return reply(errorField: 1) { _ in
        let key = try Self.checked(entry?.text(1) ?? "")
        guard !key.isEmpty, !key.hasSuffix("/") else { throw EngineError.invalid("a key must not name a folder") }
        let view = try writable()
        do throws(StoreError) { try view.put(key, Array(entry?.bytes(2) ?? [])) } catch {
          // That is the fault of the value, and its client learns of it.
          if error != .tooLarge { journal?.noteRefusedWrite(error) }
          throw error
        }
      }
    case "/pb.Storage/Delete": return reply(errorField: 1) { _ in try writable().delete(Self.checked(request.text(1))) }
    // An empty reply means false.
    case "/pb.Storage/IsTransactional": return ProtobufWriter()
    default: return nil
    }
  }

  private func writable() throws(EngineError) -> StorageView {
    guard let view else { throw .invalid("cannot write to storage during setup") }
    return view
  }

  /// The store gives dots no meaning. They are refused as in Vault, so that a plugin behaves the same in both.
  private static func checked(_ key: String) throws(EngineError) -> String {
    guard !key.contains("..") else { throw .invalid("relative paths not supported") }
    return key
  }

  private func reply(errorField: Int, _ build: (inout ProtobufWriter) throws -> Void) -> ProtobufWriter {
    var reply = ProtobufWriter()
    do { try build(&reply) } catch {
      reply.text(errorField, (error as? EngineError)?.description ?? "the storage has failed: \(error)")
    }
    return reply
  }
}
