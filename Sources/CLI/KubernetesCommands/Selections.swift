internal import CommandFramework
internal import Primitives

// The commands of this module that refuse an empty selection.

extension AdoptDefinitionsCommand: RequiresSelection {
  var selectingFlags: [String] { ["context", "kubeconfig", "serve"] }
}

extension ImportSecretsCommand: RequiresSelection {
  var selectingFlags: [String] { ["context", "kubeconfig"] }
}

extension ReleaseSecretsCommand: RequiresSelection {
  var selectingFlags: [String] { ["context", "kubeconfig"] }
}

extension RemoveFinalizersCommand: RequiresSelection {
  var selectingFlags: [String] { ["context", "kubeconfig", "operator-namespace", "serve"] }
}

extension TakeOverCommand: RequiresSelection {
  var selectingFlags: [String] { ["context", "kubeconfig"] }
}
