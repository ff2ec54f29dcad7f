package import CommandFramework
internal import Primitives

extension CommandTopic {
  package static var audit: CommandTopic {
    CommandTopic("audit", "Manage audit devices, and search and verify audit logs") {
      [AuditListCommand(), AuditEnableCommand(), AuditDisableCommand(), AuditQueryCommand(), AuditVerifyCommand()]
    }
  }

  package static var emergency: CommandTopic {
    CommandTopic("emergency", "Log in without single sign-on, and deal with leaked secrets") {
      [
        EmergencyCreateCommand(), EmergencyListCommand(), EmergencyDeleteCommand(), EmergencyLoginCommand(),
        EmergencyRevokeCommand(),
      ]
    }
  }
}
