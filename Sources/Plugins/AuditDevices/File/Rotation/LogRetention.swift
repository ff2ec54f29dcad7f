internal import AuditAPI
internal import AuditChain
internal import Files
internal import Glibc
internal import JSONText
internal import Primitives

/// Deletes and compresses rotated files.
struct LogRetention {
  let series: RotationSeries
  let settings: AuditFileSettings
  /// Whether entries have links. Then the last deleted one is recorded.
  let isChained: Bool

  func run(now: Timestamp) -> [AuditDeviceCondition.Event] {
    var events: [AuditDeviceCondition.Event] = []
    var remaining = series.files
    if let age = settings.deletionAge {
      // Both times count, so neither a wrong clock nor a restored file leads to an early deletion.
      while let oldest = remaining.first, now - oldest.rotated > age, now - oldest.changed > age {
        guard delete(oldest) else {
          events.append(.warning("cannot delete the old audit file \(oldest.path)"))
          break
        }
        events.append(.info("deleted the old audit file \(oldest.path)"))
        remaining.removeFirst()
      }
    }
    // After a crash, the server searches for the end of the log in the newest file.
    if settings.compresses {
      for file in remaining.dropLast() where !file.isCompressed { _ = LogCompression.replace(file.path) }
    }
    return events
  }

  private func delete(_ file: RotationSeries.File) -> Bool {
    if isChained, let last = LastChainedEntry.of(file.path, isCompressed: file.isCompressed) {
      guard record(DeletedEntries(last: last)) else { return false }
    }
    return unlink(file.path) == 0
  }

  /// Replaces the record as a whole.
  private func record(_ entries: DeletedEntries) -> Bool {
    let path = series.log + DeletedEntries.fileSuffix
    let folder = LogFolder(log: path)
    let partial = folder.folder + "." + folder.name + ".part"
    do {
      let file: OpenFile = try .creating(partial, followsLink: false)
      try file.write(entries.json.bytes + [UInt8(ascii: "\n")])
      try file.commit(as: path)
      return true
    } catch { return false }
  }
}
