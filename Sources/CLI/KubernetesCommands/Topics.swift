package import CommandFramework
internal import Primitives

extension CommandTopic {
  package static var kubernetes: CommandTopic {
    CommandTopic("kubernetes", "Install and run Coffer's parts for Kubernetes") {
      [
        KubernetesLoginCommand(), ManifestsCommand(), TakeOverCommand(), CheckCommand(), MissingAgentsCommand(),
        RemoveFinalizersCommand(), KubernetesStatusCommand(), CheckUpgradeCommand(), ReleaseSecretsCommand(),
        ImportSecretsCommand(), AdoptDefinitionsCommand(),
      ]
    }
  }
}
