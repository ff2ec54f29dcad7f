internal import CommandFramework
internal import Primitives

// The commands of this module that refuse an empty selection.

extension MigrateKubernetesCommand: RequiresSelection {
  var selectingFlags: [String] { ["from"] }
}
