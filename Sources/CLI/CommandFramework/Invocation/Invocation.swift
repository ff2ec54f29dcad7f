package import Client
internal import JSONText
package import Primitives

/// A call of a command with its arguments, the values of its flags and its environment.
package struct Invocation {
  package let programName: String
  package let environment: CommandEnvironment
  package let arguments: [String]
  /// All commands of the program, for a command that runs others.
  package let tree: CommandTree
  let command: any Command
  private let texts: StringMap<[String]>

  init(
    command: any Command, of tree: CommandTree, programName: String, environment: CommandEnvironment,
    parsed: FlagParser.Result
  ) {
    self.tree = tree
    self.command = command
    self.programName = programName
    self.environment = environment
    arguments = parsed.arguments
    texts = parsed.texts
  }

  /// The argument at an index; empty after the last one.
  package func argument(_ at: Int) -> String { at < arguments.count ? arguments[at] : "" }

  /// The argument at an index as a path, without white space and slashes around it.
  package func path(_ at: Int = 0) -> String { Self.trimmed(argument(at)) }

  /// A space before the last slash stays: `team /` is the key "team ", which differs from "team".
  package static func trimmed(_ path: String) -> String {
    let text = String(path.trimmingWhitespace().drop { $0 == "/" }).trimmingWhitespace()
    return text.trimming("/")
  }

  // MARK: Flags

  /// The value of the flag, else of its environment variable, else the default.
  package subscript<Value>(flag: Flag<Value>) -> Value {
    if let given = texts[flag.name], let value = Value(flagTexts: given) { return value }
    if !flag.variable.isEmpty, let text = environment.variables[flag.variable], !text.isEmpty,
      let value = Value(flagTexts: [text])
    {
      return value
    }
    return flag.defaultValue
  }

  /// Whether the flag is on the command line.
  package func isSet<Value>(_ flag: Flag<Value>) -> Bool { texts[flag.name] != nil }

  /// The value of the flag if it is on the command line, else nil.
  package func given<Value>(_ flag: Flag<Value>) -> Value? { isSet(flag) ? self[flag] : nil }

  // MARK: Requests to the server

  /// A client with the settings from flags, environment variables and the stored token.
  package func client(withToken: Bool = true) throws(CommandFailure) -> APIClient {
    var configuration = try self.configuration()
    if !withToken {
      configuration.token = ""
    } else if configuration.token.isEmpty {
      configuration.token = try TokenFile(environment).token() ?? ""
    }
    var connected = environment
    if isSet(ClientFlags.namespace), !configuration.namespace.isEmpty {
      connected.http = NamespaceGuard(base: environment.http)
    }
    var client = connected.client(configuration)
    client.announce = { [address = configuration.address] in announce($0, at: address) }
    if self[ClientFlags.outputCurl] {
      client.showsInstead = .curl(program: programName)
    } else if self[ClientFlags.outputPolicy] {
      client.showsInstead = .policy(needsSudo: { RouteAccess.needsSudo(method: $0, path: $1, isList: $2) })
    }
    return client
  }

  package func configuration() throws(CommandFailure) -> ClientConfiguration {
    try configuration(variables: environment.variables)
  }

  /// The connection settings from flags, and from other variables than those of the process.
  package func configuration(variables: StringMap<String>) throws(CommandFailure) -> ClientConfiguration {
    var variables = variables
    func overlay(_ flag: Flag<String>) { if let text = given(flag) { variables[flag.variable] = text } }
    func overlay(_ flag: Flag<Bool>) { if let value = given(flag) { variables[flag.variable] = String(value) } }
    if isSet(ClientFlags.address) { variables["VAULT_AGENT_ADDR"] = nil }
    overlay(ClientFlags.address)
    overlay(ClientFlags.agentAddress)
    overlay(ClientFlags.authorityFile)
    overlay(ClientFlags.authorityFolder)
    overlay(ClientFlags.certificateFile)
    overlay(ClientFlags.keyFile)
    overlay(ClientFlags.serverName)
    overlay(ClientFlags.skipVerify)
    overlay(ClientFlags.disableRedirects)
    overlay(ClientFlags.namespace)
    var configuration: ClientConfiguration
    do throws(ClientConfigurationError) { configuration = try ClientConfiguration(variables: variables) } catch {
      throw .remote("failed to read environment: \(error)")
    }
    configuration.namespace = NamespaceSpelling.prefix(Self.trimmed(configuration.namespace))
    configuration.wrapTTL = wrapTTL
    configuration.multiFactor = self[ClientFlags.multiFactor]
    configuration.overridesPolicy = self[ClientFlags.policyOverride]
    for (name, value) in self[ClientFlags.header].entries {
      if name.lowercased().hasPrefix("x-vault-") {
        throw .local("Setting headers starting with 'X-Vault-' is not allowed")
      }
      configuration.headers.append((name, value))
    }
    return configuration
  }

  /// The value for the header. An invalid duration is sent unchanged, so the server rejects it. Otherwise, the response
  /// would not be wrapped although the user asked for it.
  private var wrapTTL: String {
    let flag = ClientFlags.wrapTTL
    let typed = isSet(flag) ? "" : environment.variables[flag.variable] ?? ""
    if !typed.isEmpty && TimeSpan(api: typed) == nil { return typed }
    return self[flag] == .zero ? "" : self[flag].goDescription
  }

  /// Runs API calls. An error becomes the message `what: reason` and exit status 2. If the request is only shown and
  /// not sent, the command ends with status 0.
  package func attempt<R>(_ what: String = "", _ body: () throws(APIError) -> R) throws(CommandFailure) -> R {
    do throws(APIError) { return try body() } catch {
      if case .shown(let text) = error {
        print(text)
        throw CommandFailure(status: 0)
      }
      if case .needsApproval(let pending) = error {
        if let output = try? output(), !output.isTable, output.field.isEmpty {
          output.structured(pending.envelope.json)
        }
      }
      if case .refused(let response) = error, let envelope = response.envelope {
        environment.writeError(what.isEmpty ? "\(error)" : "\(what): \(error)", color: .red)
        try output().explanation(envelope)
        throw CommandFailure(status: 2)
      }
      throw .remote(what.isEmpty ? "\(error)" : "\(what): \(error)").caused(by: .request(error))
    }
  }

  // MARK: Printing

  package func print(_ line: String) { environment.writeOutput(Array((line + "\n").utf8)) }

  package func warn(_ line: String) { environment.writeError(Table.printable(line), color: .yellow) }

  /// A warning about a call that is silent in Vault. Scripts that run this program as `vault` or `bao` do not get it.
  package func advise(_ line: String) { if environment.mayAddToErrors(as: programName) { warn(line) } }

  /// For a command that has a format of its own.
  package func asksFor(format: String) -> Bool { self[OutputFlags.format].lowercased() == format }

  package var asksForField: Bool { !self[OutputFlags.field].isEmpty }

  /// The output in the requested format.
  package func output() throws(CommandFailure) -> Output {
    let name = self[OutputFlags.format]
    guard let format = OutputFormat(name: name) else { throw .local("Invalid output format: \(name)") }
    if format == .raw && !(command is any SupportsRawFormat) {
      throw .local("This command does not support the -format=raw option.")
    }
    return Output(
      format: format, field: self[OutputFlags.field], isDetailed: self[OutputFlags.detailed],
      programName: programName, environment: environment)
  }
}

/// Commands that can print the unchanged body of a response.
package protocol SupportsRawFormat {}
