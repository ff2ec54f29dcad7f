internal import Primitives

/// All commands by their first word. Only the commands of the requested topic are created.
struct CommandTree {
  struct Topic: Sendable {
    let name: String
    let synopsis: String
    let commands: @Sendable () -> [any Command]
  }

  private let additional: [any Command]

  init(additional: [any Command] = []) { self.additional = additional }

  /// Commands whose first word this is.
  func commands(_ first: String) -> [any Command] {
    let added = additional.filter { $0.words.first == first }
    let builtin = Self.topic(first)?.commands() ?? []
    let all = builtin + added
    return all.isEmpty ? Self.unavailable(first).map { [$0] } ?? [] : all
  }

  /// The command with the longest match at the beginning of `words`.
  func command(_ words: [String]) -> (any Command)? {
    guard let first = words.first else { return nil }
    let matches = commands(first).filter { words.starts(with: $0.words) }
    return matches.max { $0.words.count < $1.words.count }
  }

  /// The commands that begin with `words` and have further words.
  func below(_ words: [String]) -> [any Command] {
    if let first = words.first {
      return commands(first).filter { $0.words.count > words.count && $0.words.starts(with: words) }
    }
    return Self.topics.flatMap { $0.commands() } + additional
  }

  /// The words that can follow, each once, with the synopsis of their command.
  func next(_ words: [String]) -> [(word: String, synopsis: String)] {
    if words.isEmpty {
      let topics = Self.topics.map { ($0.name, $0.synopsis) }
      let more = additional.filter { command in
        command.words.count == 1 && !topics.contains { $0.0 == command.words[0] }
      }
      return topics + more.map { ($0.words[0], $0.synopsis) }
    }
    var seen: StringSet = []
    return below(words).compactMap { command in
      let word = command.words[words.count]
      guard seen.insert(word).inserted else { return nil }
      return (word, command.words.count == words.count + 1 ? command.synopsis : "Commands for \(word)")
    }
  }

  /// Commands of Vault that this program does not have.
  private static func unavailable(_ name: String) -> UnavailableCommand? {
    switch name {
    case "hcp", "license", "transform", "sentinel":
      UnavailableCommand(name, reason: "it belongs to HashiCorp's commercial products")
    default: nil
    }
  }

  static func topic(_ name: String) -> Topic? { topics.first { $0.name == name } }

  static var topics: [Topic] {
    [
      Topic(name: "read", synopsis: ReadCommand().synopsis) { [ReadCommand()] },
      Topic(name: "write", synopsis: WriteCommand().synopsis) { [WriteCommand()] },
      Topic(name: "delete", synopsis: DeleteCommand().synopsis) { [DeleteCommand()] },
      Topic(name: "list", synopsis: ListCommand().synopsis) { [ListCommand()] },
      Topic(name: "patch", synopsis: PatchCommand().synopsis) { [PatchCommand()] },
      Topic(name: "login", synopsis: LoginCommand().synopsis) { [LoginCommand()] },
      Topic(name: "status", synopsis: StatusCommand().synopsis) { [StatusCommand()] },
      Topic(name: "unwrap", synopsis: UnwrapCommand().synopsis) { [UnwrapCommand()] },
      Topic(name: "kv", synopsis: "Manage secrets in the key-value engine") {
        [
          KVGetCommand(), KVPutCommand(), KVPatchCommand(), KVListCommand(), KVDeleteCommand(), KVUndeleteCommand(),
          KVDestroyCommand(), KVRollbackCommand(), KVCopyCommand(), KVMoveCommand(), KVFindCommand(),
          KVStaleCommand(), KVRotateCommand(),
          KVEnableVersioningCommand(), KVMetadataGetCommand(),
          KVMetadataPutCommand(), KVMetadataPatchCommand(), KVMetadataDeleteCommand(),
        ]
      },
      Topic(name: "transit", synopsis: "Import keys into the transit engine") {
        [TransitImportCommand(), TransitImportVersionCommand()]
      },
      Topic(name: "pki", synopsis: "Create and check certificate authorities") {
        [
          PKIIssueCommand(), PKIReissueCommand(), PKIVerifySignCommand(), PKIListIntermediatesCommand(),
          PKIHealthCheckCommand(),
        ]
      },
      Topic(name: "kubernetes", synopsis: "Install and run Coffer's parts for Kubernetes") { [ManifestsCommand()] },
      Topic(name: "ssh", synopsis: SSHCommand().synopsis) { [SSHCommand(), SSHVerifyCommand()] },
      Topic(name: "policy", synopsis: "Manage and test policies") {
        [
          PolicyListCommand(), PolicyReadCommand(), PolicyWriteCommand(), PolicyDeleteCommand(), PolicyFormatCommand(),
          PolicyExplainCommand(), PolicyTestCommand(), PolicySimulateCommand(),
        ]
      },
      Topic(name: "token", synopsis: "Manage tokens") {
        [
          TokenCreateCommand(), TokenLookupCommand(), TokenRenewCommand(), TokenRevokeCommand(),
          TokenCapabilitiesCommand(),
        ]
      },
      Topic(name: "secrets", synopsis: "Manage secrets engines") {
        [
          SecretsListCommand(), SecretsEnableCommand(), SecretsDisableCommand(), SecretsMoveCommand(),
          SecretsTuneCommand(),
        ]
      },
      Topic(name: "auth", synopsis: "Manage auth methods") {
        [
          AuthListCommand(), AuthEnableCommand(), AuthDisableCommand(), AuthMoveCommand(), AuthTuneCommand(),
          AuthHelpCommand(), AuthCheckCommand(),
        ]
      },
      Topic(name: "audit", synopsis: "Manage audit devices, and search and verify audit logs") {
        [
          AuditListCommand(), AuditEnableCommand(), AuditDisableCommand(), AuditQueryCommand(), AuditVerifyCommand(),
        ]
      },
      Topic(name: "emergency", synopsis: "Log in without single sign-on, and deal with leaked secrets") {
        [
          EmergencyCreateCommand(), EmergencyListCommand(), EmergencyDeleteCommand(), EmergencyLoginCommand(),
          EmergencyRevokeCommand(),
        ]
      },
      Topic(name: "lease", synopsis: "Manage leases") {
        [LeaseFailuresCommand(), LeaseLookupCommand(), LeaseRenewCommand(), LeaseRevokeCommand()]
      },
      Topic(name: "operator", synopsis: "Operate a server: initialize, unseal, back up") {
        [
          OperatorInitCommand(), OperatorUnsealCommand(), OperatorSealCommand(), OperatorStepDownCommand(),
          OperatorVerifySealCommand(),
          OperatorKeyStatusCommand(), OperatorRotateCommand(), OperatorMembersCommand(),
          OperatorGenerateRootCommand(), OperatorRekeyCommand(), RaftListPeersCommand(), RaftRemovePeerCommand(),
          RaftJoinCommand(), RaftSnapshotSaveCommand(), RaftSnapshotRestoreCommand(), AutopilotStateCommand(),
          AutopilotGetConfigCommand(), AutopilotSetConfigCommand(), OperatorUsageCommand(),
          UnsealKeysListCommand(), UnsealKeysAddCommand(), UnsealKeysRemoveCommand(), UnsealKeysStopCommand(),
        ]
      },
      Topic(name: "config", synopsis: "Keep a server's configuration in files") {
        [
          ConfigExportCommand(), ConfigPlanCommand(), ConfigApplyCommand(), ConfigDriftCommand(),
          ConfigDiagramCommand(),
        ]
      },
      Topic(name: "app", synopsis: "Show the applications that files declare") {
        [AppExplainCommand(), AppMissingCommand()]
      },
      Topic(name: "migrate", synopsis: "Move data from other servers and files") {
        [MigrateFileCommand(), MigrateForgeCommand(), MigrateKubernetesCommand(), MigrateFinishCommand()]
      },
      Topic(name: "namespace", synopsis: "Manage namespaces, if the server supports them") {
        [
          NamespaceListCommand(), NamespaceLookupCommand(), NamespaceCreateCommand(), NamespacePatchCommand(),
          NamespaceDeleteCommand(), NamespaceLockCommand(), NamespaceUnlockCommand(),
        ]
      },
      Topic(name: "plugin", synopsis: "Manage the plugin catalog") {
        [
          PluginListCommand(), PluginInfoCommand(), PluginRegisterCommand(), PluginDeregisterCommand(),
          PluginReloadCommand(), PluginReloadStatusCommand(), PluginRuntimeListCommand(),
        ]
      },
      Topic(name: "events", synopsis: "Follow changes") { [EventsSubscribeCommand()] },
      Topic(name: "monitor", synopsis: MonitorCommand().synopsis) { [MonitorCommand()] },
      Topic(name: "debug", synopsis: DebugCommand().synopsis) { [DebugCommand()] },
      Topic(name: "completion", synopsis: CompletionCommand().synopsis) { [CompletionCommand()] },
      Topic(name: "print", synopsis: "Print the current token") { [PrintTokenCommand()] },
      Topic(name: "path-help", synopsis: PathHelpCommand().synopsis) { [PathHelpCommand()] },
      Topic(name: "version", synopsis: VersionCommand().synopsis) { [VersionCommand()] },
      Topic(name: "version-history", synopsis: VersionHistoryCommand().synopsis) { [VersionHistoryCommand()] },
    ]
  }
}
