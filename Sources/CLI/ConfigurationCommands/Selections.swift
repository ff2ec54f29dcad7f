internal import CommandFramework
internal import Primitives

// The commands of this module that refuse an empty selection.

extension ConfigRotateCommand: RequiresSelection {}

extension ConfigApplyCommand: RequiresSelection {
  var selectingFlags: [String] { ["configmap", "context", "kubeconfig"] }
}
