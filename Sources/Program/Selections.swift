internal import CommandFramework
internal import Primitives

// The commands of this module that refuse an empty selection.

extension RecoverCommand: RequiresSelection {
  var selectingFlags: [String] { ["newest"] }
}

extension SnapshotRecoverCommand: RequiresSelection {
  var selectingArguments: Int { 1 }
  var selectingFlags: [String] { ["at"] }
}

extension SnapshotRestoreCommand: RequiresSelection {
  var selectingFlags: [String] { ["at"] }
}
