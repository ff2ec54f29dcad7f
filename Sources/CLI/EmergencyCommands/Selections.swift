internal import CommandFramework
internal import Primitives

// The commands of this module that refuse an empty selection.

extension EmergencyDeleteCommand: RequiresSelection {}

extension EmergencyRevokeCommand: RequiresSelection {
  var selectingArguments: Int { 1 }
  var selectingFlags: [String] { ["device", "field", "log"] }
}
