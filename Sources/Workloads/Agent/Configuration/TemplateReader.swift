internal import Glibc
internal import Primitives
internal import ServerConfiguration

/// Reads the stanzas about templates and the program that gets secrets as variables.
enum TemplateReader {
  static func read(_ documents: [Stanza], into configuration: inout AgentConfiguration) throws(ConfigurationError) {
    for stanza in try documents.stanzas("template") { configuration.templates.append(try template(stanza)) }
    if let stanza = try documents.single("template_config") { configuration.templateSettings = try settings(stanza) }
    if let stanza = try documents.single("exec") { configuration.exec = try exec(stanza) }
    var names: StringSet = []
    for document in documents {
      for stanza in try document.stanzas("env_template", labels: 1) {
        let template = try variable(stanza)
        if !names.insert(template.name).inserted {
          throw ConfigurationError(
            file: stanza.file, line: stanza.line,
            message: "env_template: duplicate environment variable name: \"\(template.name)\"")
        }
        configuration.variables.append(template)
      }
    }
  }

  // MARK: template

  private static func template(_ stanza: Stanza) throws(ConfigurationError) -> TemplateConfiguration {
    try stanza.refuseUnknownKeys(StringSet(AgentStanzas.template.keys))
    // Scripts search for this beginning.
    func failure(_ reason: String) -> ConfigurationError { stanza.error("template server failed to create: \(reason)") }
    let text = try text(stanza, failure)
    guard let destination = try stanza.string("destination") else { throw failure("missing destination") }
    var template = TemplateConfiguration(text: text, destination: destination)
    template.createsFolders = try stanza.bool("create_dest_dirs") ?? true
    template.mode = try stanza.fileMode("perms").flatMap { $0 == 0 ? nil : $0 }
    template.user = try first(stanza, "user", "uid")
    template.group = try first(stanza, "group", "gid")
    template.keepsBackup = try stanza.bool("backup") ?? false
    template.isFatal = try stanza.bool("error_fatal") ?? true
    template.command = try command(stanza)
    template.quietPeriod = try quietPeriod(stanza)
    return template
  }

  private static func first(_ stanza: Stanza, _ keys: String...) throws(ConfigurationError) -> String? {
    for key in keys { if let value = try stanza.string(key) { return value } }
    return nil
  }

  private static func text(
    _ stanza: Stanza, _ error: (String) -> ConfigurationError
  ) throws(ConfigurationError) -> TemplateText {
    let source = try stanza.string("source")
    let isEmpty = source == nil && stanza.body.contains("contents")
    let contents = try stanza.string("contents") ?? (isEmpty ? "" : nil)
    var text: TemplateText
    switch (source, contents) {
    case (nil, nil): throw error("'source' or 'contents' is required")
    case (let path?, nil): text = TemplateText(source: .file(path))
    case (nil, let contents?): text = TemplateText(source: .contents(contents))
    default: throw error("'source' and 'contents' cannot be used together")
    }
    text.leftDelimiter = try stanza.string("left_delimiter") ?? text.leftDelimiter
    text.rightDelimiter = try stanza.string("right_delimiter") ?? text.rightDelimiter
    text.failsOnMissingKey = try stanza.bool("error_on_missing_key")
    text.deniedFunctions =
      try (stanza.strings("function_denylist") ?? []) + (stanza.strings("function_blacklist") ?? [])
    text.sandbox = try stanza.string("sandbox_path")
    return text
  }

  private static func command(_ stanza: Stanza) throws(ConfigurationError) -> CommandLineConfiguration? {
    var command = CommandLineConfiguration(words: try stanza.words("command") ?? [])
    command.timeout = try stanza.span("command_timeout") ?? command.timeout
    if let exec = try stanza.stanzas("exec", labels: 0).last {
      try exec.refuseUnknownKeys(StringSet(AgentStanzas.templateCommand.keys))
      if let words = try exec.words("command"), !words.isEmpty { command.words = words }
      command.timeout = try exec.span("timeout") ?? command.timeout
    }
    return command.words.isEmpty ? nil : command
  }

  /// `wait { min = "2s", max = "10s" }`, or `wait = "2s:10s"`.
  private static func quietPeriod(_ stanza: Stanza) throws(ConfigurationError) -> QuietPeriod? {
    guard let item = stanza.body.item("wait") else { return nil }
    let minimum: TimeSpan
    let maximum: TimeSpan?
    if case .string(let text) = item.value {
      let parts = text.split(separator: ":", omittingEmptySubsequences: false).map { TimeSpan(api: String($0)) }
      guard (1...2).contains(parts.count), let first = parts[0], parts.allSatisfy({ $0 != nil }) else {
        throw stanza.error("\"wait\" must be MIN or MIN:MAX, such as 2s:10s, not \"\(text)\"", at: "wait")
      }
      minimum = first
      maximum = parts.count > 1 ? parts[1] : nil
    } else {
      guard let wait = try stanza.stanzas("wait", labels: 0).last else { return nil }
      if try wait.bool("enabled") == false { return nil }
      minimum = try wait.span("min") ?? .zero
      // With a maximum of zero, further changes do not prolong the wait.
      maximum = try wait.span("max").map { $0 == .zero ? minimum : $0 }
    }
    if minimum <= .zero { return nil }
    let longest = maximum ?? TimeSpan(nanoseconds: minimum.nanoseconds.multipliedReportingOverflow(by: 4).partialValue)
    if longest < minimum { throw stanza.error("the minimum of \"wait\" is longer than the maximum", at: "wait") }
    return QuietPeriod(min: minimum, max: longest)
  }

  // MARK: template_config

  private static func settings(_ stanza: Stanza) throws(ConfigurationError) -> TemplateSettings {
    var settings = TemplateSettings()
    settings.exitsOnRetryFailure = try stanza.bool("exit_on_retry_failure") ?? false
    settings.staticInterval = try stanza.span("static_secret_render_interval") ?? settings.staticInterval
    if settings.staticInterval < .milliseconds(100) { settings.staticInterval = .minutes(5) }
    if try stanza.string("max_connections_per_host") != nil, let count = try stanza.int("max_connections_per_host") {
      // Zero and less mean no limit. Each connection has a thread, so there still is one.
      settings.maxConnections = (1...1000).contains(count) ? Int(count) : 1000
    }
    if let text = try stanza.string("lease_renewal_threshold"), Double(text) != 0 {
      guard let threshold = Double(text), threshold > 0, threshold <= 1 else {
        throw stanza.error(
          "\"lease_renewal_threshold\" must be between 0 and 1, not \"\(text)\"", at: "lease_renewal_threshold")
      }
      settings.leaseThreshold = threshold
    }
    return settings
  }

  // MARK: exec and env_template

  private static func exec(_ stanza: Stanza) throws(ConfigurationError) -> ExecConfiguration {
    let command = try stanza.words("command") ?? []
    if command.isEmpty { throw stanza.error("'exec' requires a non-empty 'command' field") }
    var exec = ExecConfiguration(command: command, stopSignal: SIGTERM)
    switch try stanza.string("restart_on_secret_changes") {
    case nil, "always": break
    case "never": exec.restartsOnChange = false
    case let other?:
      throw stanza.error(
        "'exec.restart_on_secret_changes' unexpected value: \"\(other)\"", at: "restart_on_secret_changes")
    }
    if let name = try stanza.string("restart_stop_signal") {
      guard let signal = SignalName.number(name) else {
        throw stanza.error("\"restart_stop_signal\" names no signal: \"\(name)\"", at: "restart_stop_signal")
      }
      exec.stopSignal = signal
    }
    exec.standardOutput = try stanza.string("child_process_stdout")
    exec.standardError = try stanza.string("child_process_stderr")
    return exec
  }

  private static func variable(_ stanza: Stanza) throws(ConfigurationError) -> VariableTemplate {
    let name = stanza.labels.first ?? ""
    func error(_ reason: String) -> ConfigurationError {
      ConfigurationError(file: stanza.file, line: stanza.line, message: "env_template[\(name)]: \(reason)")
    }
    let unknown = stanza.body.unknownKeys(known: StringSet(AgentStanzas.variable.keys)).first
    if let unknown { throw error("'\(unknown.key)' is not allowed") }
    guard !name.isEmpty, !name.utf8.contains(where: { $0 == 0 || $0 == UInt8(ascii: "=") }) else {
      throw error("this is not the name of an environment variable")
    }
    if !stanza.body.contains("source") && !stanza.body.contains("contents") {
      throw error("either 'contents' or 'source' must be specified")
    }
    return VariableTemplate(name: name, text: try text(stanza, error))
  }
}
