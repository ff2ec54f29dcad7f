package import Primitives

/// Where a template's text comes from, and how it is read.
package struct TemplateText: Sendable, Equatable {
  package enum Source: Sendable, Equatable {
    case contents(String)
    case file(String)
  }

  package var source: Source
  package var leftDelimiter = "{{"
  package var rightDelimiter = "}}"
  /// `error_on_missing_key`. Without that setting, a template fails only if it prints a missing key.
  package var failsOnMissingKey: Bool?
  /// Functions that the template cannot call. `*` at the end matches all that begin so.
  package var deniedFunctions: [String] = []
  /// The folder that `file` can read. Nil for no limit.
  package var sandbox: String?

  package init(source: Source) { self.source = source }

  /// The name in error messages.
  package var name: String { if case .file(let path) = source { path } else { "(dynamic)" } }
}

/// A stanza `template`.
package struct TemplateConfiguration: Sendable, Equatable {
  package var text: TemplateText
  package var destination: String
  package var createsFolders = true
  /// Nil keeps the mode of an existing file.
  package var mode: UInt32?
  /// Name or ID.
  package var user: String?
  package var group: String?
  package var keepsBackup = false
  package var command: CommandLineConfiguration?
  /// Whether an error of the template is an error of the agent.
  package var isFatal = true
  package var quietPeriod: QuietPeriod?
}

/// A command that runs when a file has changed.
package struct CommandLineConfiguration: Sendable, Equatable {
  /// One word is a script for the shell.
  package var words: [String]
  /// With zero, the command has no limit, and nothing waits for it.
  package var timeout = TimeSpan.seconds(30)
}

/// Waits until no secret has changed for `min`, but not longer than `max`.
package struct QuietPeriod: Sendable, Equatable {
  package var min: TimeSpan
  package var max: TimeSpan
}

/// The stanza `template_config`.
package struct TemplateSettings: Sendable, Equatable {
  package var exitsOnRetryFailure = false
  /// How often secrets without a lease are read.
  package var staticInterval = TimeSpan.minutes(5)
  package var maxConnections = 10
  /// The part of a lease after which a secret that cannot be renewed is replaced.
  package var leaseThreshold = 0.9
}

/// A stanza `env_template`.
package struct VariableTemplate: Sendable, Equatable {
  package var name: String
  package var text: TemplateText
}

/// The stanza `exec`: a program that gets secrets as environment variables.
package struct ExecConfiguration: Sendable, Equatable {
  /// One word is a script for the shell.
  package var command: [String]
  package var restartsOnChange = true
  package var stopSignal: Int32
  /// Files for the program's output. Nil for the agent's own.
  package var standardOutput: String?
  package var standardError: String?
}
