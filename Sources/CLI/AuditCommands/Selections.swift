internal import CommandFramework
internal import Primitives

// The commands of this module that refuse an empty selection.

extension AuditDisableCommand: RequiresSelection {}
