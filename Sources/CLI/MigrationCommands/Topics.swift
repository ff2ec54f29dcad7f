package import CommandFramework
internal import Primitives

extension CommandTopic {
  package static var migrate: CommandTopic {
    CommandTopic("migrate", "Move data from other servers and files") {
      [MigrateFileCommand(), MigrateForgeCommand(), MigrateKubernetesCommand(), MigrateFinishCommand()]
    }
  }
}
