internal import CommandFramework
internal import Primitives

// The commands of this module that refuse an empty selection.

extension ApprovalApproveCommand: RequiresSelection {}
extension ApprovalDenyCommand: RequiresSelection {}
extension AuthDisableCommand: RequiresSelection {}
extension AuthMoveCommand: RequiresSelection {}
extension AuthTuneCommand: RequiresSelection {}
extension DeleteCommand: RequiresSelection {}
extension KVCopyCommand: RequiresSelection {}
extension KVDeleteCommand: RequiresSelection {}
extension KVDestroyCommand: RequiresSelection {}
extension KVEnableVersioningCommand: RequiresSelection {}
extension KVMetadataDeleteCommand: RequiresSelection {}
extension KVMoveCommand: RequiresSelection {}
extension KVRollbackCommand: RequiresSelection {}
extension KVRotationForgetCommand: RequiresSelection {}
extension LeaseRevokeCommand: RequiresSelection {}
extension NamespaceDeleteCommand: RequiresSelection {}
extension NamespaceLockCommand: RequiresSelection {}
extension NamespaceUnlockCommand: RequiresSelection {}
extension PluginRuntimeDeregisterCommand: RequiresSelection {}
extension PolicyDeleteCommand: RequiresSelection {}
extension RaftRemovePeerCommand: RequiresSelection {}
extension SecretsDisableCommand: RequiresSelection {}
extension SecretsMoveCommand: RequiresSelection {}
extension SecretsTuneCommand: RequiresSelection {}
extension TokenLookupCommand: RequiresSelection {}
extension TokenRenewCommand: RequiresSelection {}
extension TokenRevokeCommand: RequiresSelection {}
extension UnwrapCommand: RequiresSelection {}

extension KVRotateCommand: RequiresSelection {
  var selectingArguments: Int { 1 }
  var selectingFlags: [String] { ["field"] }
}

extension PluginDeregisterCommand: RequiresSelection {
  var selectingFlags: [String] { ["version"] }
}

extension TokenCreateCommand: RequiresSelection {
  var selectingFlags: [String] { ["role"] }
}

extension UnsealKeysRemoveCommand: RequiresSelection {
  var selectingArguments: Int { 1 }
}

extension UnsealKeysStopCommand: RequiresSelection {
  var selectingArguments: Int { 1 }
}
