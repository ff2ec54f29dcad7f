package import CommandFramework
internal import Primitives

extension CommandTopic {
  package static var emergency: CommandTopic {
    CommandTopic("emergency", "Log in without single sign-on, and deal with leaked secrets") {
      [
        EmergencyCreateCommand(), EmergencyListCommand(), EmergencyDeleteCommand(), EmergencyLoginCommand(),
        EmergencyRevokeCommand(),
      ]
    }
  }
}
