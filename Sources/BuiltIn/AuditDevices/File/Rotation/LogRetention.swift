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

  /// Deletes the files that exceed `maxSpacePercent`. The budget is nil without that limit.
  func makeRoom(beside log: AppendedFile) -> (budget: SpaceBudget?, events: [AuditDeviceCondition.Event]) {
    guard settings.maxSpacePercent > 0 else { return (nil, []) }
    let files = series.files
    let budget = SpaceBudget(percent: settings.maxSpacePercent, log: log, rotated: files)
    var events: [AuditDeviceCondition.Event] = []
    for file in budget?.surplus(of: files) ?? [] {
      guard delete(file) else { return (budget, events + [.warning("cannot delete the audit file \(file.path)")]) }
      events.append(.warning("deleted the audit file \(file.path), because the log exceeds max_space_percent"))
    }
    return (budget, events)
  }

  private func delete(_ file: RotationSeries.File) -> Bool {
    if isChained, let last = LastChainedEntry.of(file.path, isCompressed: file.isCompressed) {
      guard record(DeletedEntries(last: last)) else { return false }
    }
    // The thread of the maintenance and a rotation can both get here.
    return unlink(file.path) == 0 || errno == ENOENT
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
