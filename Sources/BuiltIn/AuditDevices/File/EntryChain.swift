internal import AuditAPI
internal import AuditChain
internal import JSONText
internal import Primitives

/// The chain of a device's entries, which continues over all its files (docs/reference/subjects/audit-devices.md).
///
/// Only one thread at a time may call `append`. Other threads may read `head` meanwhile.
final class EntryChain: Sendable {
  private struct State {
    var writer: ChainWriter?
    /// The file for which `writer` was prepared.
    var file: AppendedFile?
    /// An incomplete entry that the next link has to report.
    var torn: ChainLink.Fragment?
    /// A write failed, and the file may contain a part of it.
    var mayBeIncomplete = false
    var writesSinceSave = 0
  }

  /// The number of writes between two saves. Each save writes to the server's storage.
  private static let saveInterval = 1024

  private let key: ChainKey
  private let memory: AuditDeviceState?
  private let newID: String
  private let rotated: RotatedFiles
  private let state = Locked(State())

  /// - Parameter path: the file's path, to find files that log rotation has renamed.
  init(key: ChainKey, memory: AuditDeviceState?, random: RandomSource, path: String) {
    self.key = key
    self.memory = memory
    rotated = RotatedFiles(path: path)
    newID = Hex.encode(random.bytes(8))
  }

  var head: AuditChainHead? { state.withLock { $0.writer?.head } }

  func append(_ entries: [UInt8], to file: AppendedFile) throws(AuditDeviceError) {
    var next = state.withLock { $0 }
    if next.file !== file || next.mayBeIncomplete { try prepare(&next, for: file) }
    guard var writer = next.writer else { return }
    let linked = writer.link(entries, torn: next.torn)
    if case .failure(let failure) = file.appendOrUndo(linked) {
      next.mayBeIncomplete = !failure.isUndone
      state.withLock { $0 = next }
      throw failure.cause
    }
    next.writer = writer
    next.torn = nil
    next.writesSinceSave += 1
    let isDue = next.writesSinceSave == 1 || next.writesSinceSave > Self.saveInterval
    if isDue { next.writesSinceSave = 1 }
    state.withLock { $0 = next }
    if isDue { save(isFinal: false) }
  }

  func close() { save(isFinal: true) }

  private func prepare(_ state: inout State, for file: AppendedFile) throws(AuditDeviceError) {
    let tail = try file.tail()
    var end = ChainEnd(tail)
    if !tail.fragment.isEmpty { file.endLine() }
    let saved: SavedChainHead?
    if let head = state.writer?.head {
      saved = SavedChainHead(head: head, isFinal: !state.mayBeIncomplete)
    } else {
      saved = memory?.load().flatMap { SavedChainHead($0) }
    }
    // The server crashed and then the file was rotated, so search for it under its new name.
    if tail.isEmpty, let saved, !saved.isFinal, let rotatedEnd = rotated.end(after: saved.head, key) {
      end = rotatedEnd
    }
    // An incomplete entry in a rotated file must be reported, too.
    if let fragment = end.fragment { state.torn = fragment }
    let head = SavedChainHead.resumption(tail: end.head, isEmpty: tail.isEmpty, saved: saved)
    state.writer = ChainWriter(key: key, head: head, newID: newID, follows: saved?.head)
    state.file = file
    state.mayBeIncomplete = false
  }

  private func save(isFinal: Bool) {
    guard let memory, let head else { return }
    memory.save(SavedChainHead(head: head, isFinal: isFinal).json.bytes)
  }
}
