package import CommandFramework
internal import Primitives

extension CommandTopic {
  package static var read: CommandTopic { CommandTopic(ReadCommand()) }
  package static var write: CommandTopic { CommandTopic(WriteCommand()) }
  package static var delete: CommandTopic { CommandTopic(DeleteCommand()) }
  package static var list: CommandTopic { CommandTopic(ListCommand()) }
  package static var scan: CommandTopic { CommandTopic(ScanCommand()) }
  package static var patch: CommandTopic { CommandTopic(PatchCommand()) }
  package static var login: CommandTopic { CommandTopic(LoginCommand()) }
  package static var status: CommandTopic { CommandTopic(StatusCommand()) }
  package static var unused: CommandTopic { CommandTopic(UnusedCommand()) }
  package static var unwrap: CommandTopic { CommandTopic(UnwrapCommand()) }
  package static var monitor: CommandTopic { CommandTopic(MonitorCommand()) }
  package static var debug: CommandTopic { CommandTopic(DebugCommand()) }
  package static var pathHelp: CommandTopic { CommandTopic(PathHelpCommand()) }
  package static var version: CommandTopic { CommandTopic(VersionCommand()) }
  package static var versionHistory: CommandTopic { CommandTopic(VersionHistoryCommand()) }

  package static var kv: CommandTopic {
    CommandTopic("kv", "Manage secrets in the key-value engine") {
      [
        KVGetCommand(), KVPutCommand(), KVPatchCommand(), KVListCommand(), KVDeleteCommand(), KVUndeleteCommand(),
        KVDestroyCommand(), KVRollbackCommand(), KVCopyCommand(), KVMoveCommand(), KVFindCommand(), KVStaleCommand(),
        KVRotateCommand(), KVRotationStatusCommand(), KVRotationForgetCommand(), KVEnableVersioningCommand(),
        KVScanCommand(), KVMetadataGetCommand(), KVMetadataPutCommand(),
        KVMetadataPatchCommand(), KVMetadataDeleteCommand(),
      ]
    }
  }

  package static var transit: CommandTopic {
    CommandTopic("transit", "Import keys into the transit engine") {
      [TransitImportCommand(), TransitImportVersionCommand()]
    }
  }

  package static var pki: CommandTopic {
    CommandTopic("pki", "Create and check certificate authorities") {
      [
        PKIIssueCommand(), PKIReissueCommand(), PKIVerifySignCommand(), PKIListIntermediatesCommand(),
        PKIHealthCheckCommand(),
      ]
    }
  }

  package static var ssh: CommandTopic {
    CommandTopic("ssh", SSHCommand().synopsis) {
      [SSHCommand(), SSHVerifyCommand()]
    }
  }

  package static var policy: CommandTopic {
    CommandTopic("policy", "Manage and test policies") {
      [
        PolicyListCommand(), PolicyReadCommand(), PolicyWriteCommand(), PolicyDeleteCommand(), PolicyFormatCommand(),
        PolicyExplainCommand(), PolicyTestCommand(), PolicySimulateCommand(), PolicyCheckCommand(),
        PolicyEffectiveCommand(), PolicyHoldersCommand(), PolicyWhoCanCommand(),
      ]
    }
  }

  package static var token: CommandTopic {
    CommandTopic("token", "Manage tokens") {
      [
        TokenCreateCommand(), TokenLookupCommand(), TokenRenewCommand(), TokenRevokeCommand(),
        TokenCapabilitiesCommand(),
      ]
    }
  }

  package static var secrets: CommandTopic {
    CommandTopic("secrets", "Manage secrets engines") {
      [
        SecretsListCommand(), SecretsEnableCommand(), SecretsDisableCommand(), SecretsMoveCommand(),
        SecretsTuneCommand(),
      ]
    }
  }

  package static var auth: CommandTopic {
    CommandTopic("auth", "Manage auth methods") {
      [
        AuthListCommand(), AuthEnableCommand(), AuthDisableCommand(), AuthMoveCommand(), AuthTuneCommand(),
        AuthHelpCommand(), AuthCheckCommand(),
      ]
    }
  }

  package static var lease: CommandTopic {
    CommandTopic("lease", "Manage leases") {
      [LeaseFailuresCommand(), LeaseLookupCommand(), LeaseRenewCommand(), LeaseRevokeCommand()]
    }
  }

  package static var `operator`: CommandTopic {
    CommandTopic("operator", "Operate a server: initialize, unseal, back up") {
      [
        OperatorInitCommand(), OperatorUnsealCommand(), OperatorSealCommand(), OperatorStepDownCommand(),
        OperatorVerifySealCommand(), OperatorKeyStatusCommand(), OperatorRotateCommand(), OperatorMembersCommand(),
        OperatorGenerateRootCommand(), OperatorRekeyCommand(name: .rekey), RaftListPeersCommand(),
        RaftRemovePeerCommand(),
        RaftJoinCommand(), RaftSnapshotSaveCommand(), AutopilotStateCommand(),
        AutopilotGetConfigCommand(), AutopilotSetConfigCommand(), OperatorUsageCommand(), UnsealKeysListCommand(),
        UnsealKeysAddCommand(), UnsealKeysRemoveCommand(), UnsealKeysStopCommand(), RecoveryKeysCreateCommand(),
        OperatorRekeyCommand(name: .rotateKeys),
      ]
    }
  }

  package static var namespace: CommandTopic {
    CommandTopic("namespace", "Manage namespaces") {
      [
        NamespaceListCommand(), NamespaceLookupCommand(), NamespaceCreateCommand(), NamespacePatchCommand(),
        NamespaceDeleteCommand(), NamespaceLockCommand(), NamespaceUnlockCommand(), NamespaceScanCommand(),
      ]
    }
  }

  package static var approval: CommandTopic {
    CommandTopic("approval", "Approve or deny the requests of others") {
      [ApprovalListCommand(), ApprovalShowCommand(), ApprovalApproveCommand(), ApprovalDenyCommand()]
    }
  }

  package static var access: CommandTopic {
    CommandTopic("access", "Request temporary access") { [AccessListCommand(), AccessRequestCommand()] }
  }

  package static var plugin: CommandTopic {
    CommandTopic("plugin", "Manage the plugin catalog") {
      [
        PluginListCommand(), PluginInfoCommand(), PluginRegisterCommand(), PluginDeregisterCommand(),
        PluginReloadCommand(), PluginReloadStatusCommand(), PluginRuntimeListCommand(), PluginRuntimeInfoCommand(),
        PluginRuntimeRegisterCommand(), PluginRuntimeDeregisterCommand(),
      ]
    }
  }

  package static var print: CommandTopic {
    CommandTopic("print", "Print the current token, or the reference") {
      [PrintTokenCommand()]
    }
  }
}
