package import JSONText
internal import Primitives
internal import SecretMemory

/// Says in a snapshot's metadata which state of which server it has.
///
/// It has a MAC of its own, so the first bytes of the file suffice. The seal of the checksums would not do, because a
/// disk from before a rekey lacks the root key of later snapshots.
package struct SnapshotState: Sendable, Equatable {
  package typealias MAC = ([UInt8]) throws -> [UInt8]

  package static let purpose: String = "snapshot state"

  package let server: ServerID
  package let data: DataState

  func add(to meta: inout JSONObject, mac: MAC) throws {
    meta["State"] = .string(data.description)
    meta["StateMAC"] = .string(try code(mac))
  }

  private func code(_ mac: MAC) throws -> String {
    Hex.encode(try mac(JSONText(JSONValue.strings([server.description, data.description])).bytes))
  }
}

extension SnapshotState {
  /// Nil if the metadata has no state, or if no server of this cluster has taken the snapshot.
  package init?(meta: JSONObject, mac: MAC) throws {
    guard let author = SnapshotAuthor(meta: meta), let data = meta["State"]?.stringValue.flatMap({ DataState($0) })
    else { return nil }
    self.init(server: author.id, data: data)
    guard constantTimeEqual(meta["StateMAC"]?.stringValue ?? "", try code(mac)) else { return nil }
  }
}
