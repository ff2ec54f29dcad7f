package import CommandFramework
internal import Primitives

extension CommandTopic {
  package static var config: CommandTopic {
    CommandTopic("config", "Keep a server's configuration in files") {
      [
        ConfigExportCommand(), ConfigPlanCommand(), ConfigApplyCommand(), ConfigDriftCommand(), ConfigDiagramCommand(),
        ConfigRotateCommand(),
      ]
    }
  }

  package static var app: CommandTopic {
    CommandTopic("app", "Show the applications that files declare") {
      [AppStatusCommand(), AppExplainCommand(), AppMissingCommand(), AppManifestsCommand()]
    }
  }
}
