internal import Primitives

/// The commands that have the same first word.
package struct CommandTopic: Sendable {
  package let name: String
  package let synopsis: String
  let commands: @Sendable () -> [any Command]

  package init(_ name: String, _ synopsis: String, commands: @escaping @Sendable () -> [any Command]) {
    self.name = name
    self.synopsis = synopsis
    self.commands = commands
  }

  /// A command of one word.
  package init(_ command: any Command) { self.init(command.words[0], command.synopsis) { [command] } }
}
