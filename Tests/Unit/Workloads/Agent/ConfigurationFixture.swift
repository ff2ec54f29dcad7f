import Primitives
import ServerConfiguration

@testable import Agent

/// Reads a configuration from a text instead of a file.
func configuration(
  _ text: String, _ program: AgentProgram = .agent, name: String = "agent.hcl"
) throws(ConfigurationError) -> AgentConfiguration {
  let files = ConfigurationFiles { (_) throws(ConfigurationError) in .file(Array(text.utf8)) }
  return try AgentConfigurationReader(program, files: files).read(paths: [name])
}

/// The message of the error that the text causes.
func configurationError(_ text: String, _ program: AgentProgram = .agent) -> String {
  do throws(ConfigurationError) {
    _ = try configuration(text, program)
    return ""
  } catch { return error.description }
}
