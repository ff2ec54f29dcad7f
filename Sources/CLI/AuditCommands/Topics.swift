package import CommandFramework
internal import Primitives

extension CommandTopic {
  package static var audit: CommandTopic {
    CommandTopic("audit", "Manage audit devices, and search and verify audit logs") {
      [AuditListCommand(), AuditEnableCommand(), AuditDisableCommand(), AuditQueryCommand(), AuditVerifyCommand()]
    }
  }
}
