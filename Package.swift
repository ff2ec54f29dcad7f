// swift-tools-version: 6.0
import PackageDescription

// The folders of Sources, lowest first. A module may import only from its own folder and from earlier ones,
// and only what is named here. `make lint` checks both. The types of this table are at the end of the file.

/// The only C code. A library without `links` is loaded when it is first needed, or is not one of the system's.
let cLibraries: [Target] = [
  cLibrary("CAres", links: ["cares"], isStatic: true),
  cLibrary("CAWSCertificates", settings: [.headerSearchPath(".")], excluding: ["certificates.pem"]),
  cLibrary("CByteSearch"),
  // In C, so that a new commit compiles nothing below the program.
  cLibrary(
    "CCommit", settings: [.define("COFFER_COMMIT", to: "\"\(Context.environment["COFFER_COMMIT"] ?? "unknown")\"")]),
  cLibrary("CCrypt", links: ["crypt"]),
  cLibrary("CCurl"),
  cLibrary("CEmptyNormalization"),
  cLibrary("CExpat", links: ["expat"], isStatic: true),
  cLibrary("CFileSpace"),
  cLibrary("CLockedSection"),
  cLibrary("CLDAP"),
  cLibrary("CLMDB", links: ["lmdb"]),
  cLibrary("CMariaDB"),
  cLibrary("CMemoryFile"),
  cLibrary("CMongoDB", settings: [systemHeaders("libmongoc-1.0"), systemHeaders("libbson-1.0")]),
  cLibrary("CNGHTTP2", links: ["nghttp2"]),
  cLibrary("COpenSSL", links: ["ssl", "crypto"]),
  cLibrary("CPKCS11"),
  cLibrary("CPKCS12", links: ["crypto"]),
  cLibrary("CPostgreSQL", links: ["pq"]),
  cLibrary("CQRencode", links: ["qrencode"]),
  cLibrary("CRaft", links: ["raft"], isStatic: true),
  cLibrary("CRNP"),
  cLibrary("CSandbox"),
  cLibrary("CSystem"),
  cLibrary("CWebInterface", settings: [.headerSearchPath("../../../Web")]),
  cLibrary("CYAML", links: ["yaml"]),
  cLibrary("CZlib", links: ["z"]),
]

/// Strings, time, fibers, secret memory, files, JSON, logs and metrics.
let base = Folder(
  "Base",
  [
    Module("ChildPrograms", imports: ["Files", "MemoryFiles", "Primitives", "SecretMemory"]),
    Module("Files", imports: ["Primitives", "SecretMemory"]),
    Module("JSONText", imports: ["Primitives"]),
    Module("MemoryFiles", imports: ["CMemoryFile", "Files", "Primitives", "SecretMemory"]),
    Module("Primitives", imports: ["CLockedSection", "CSystem"]),
    Module("Schedules", imports: ["Primitives"]),
    Module("SecretMemory", imports: ["CSystem"]),
    Module("ServerLogging", imports: ["Files", "JSONText", "Primitives"]),
    Module("ServerMetrics", imports: ["JSONText", "Primitives"]),
  ], tests: ["FiberFixture", "GoFixture"])

/// Algorithms, keys and certificates.
let crypto = Folder(
  "Crypto",
  [
    Module("Cryptography", imports: ["CCrypt", "COpenSSL"]),
    Module("JOSE", imports: ["Cryptography"]),
    Module("OneTimePasswords", imports: ["Cryptography"]),
    Module("OpenPGP", imports: ["CRNP"]),
    Module("Shamir"),
    Module("SSHKeys", imports: ["Cryptography"]),
    Module("X509", imports: ["COpenSSL", "Cryptography"]),
  ], tests: ["CertificateFixture", "GnuPGFixture"])

/// Languages and file formats.
let formats = Folder(
  "Formats",
  [
    Module("Archive", imports: ["CZlib"]),
    Module("EnvironmentText"),
    Module("Filters"),
    Module("GoTemplate"),
    Module("HCL"),
    Module("Protobuf"),
    Module("QRCode", imports: ["Archive", "CQRencode"]),
    Module("RegularExpression"),
    Module(
      "TemplateFunctions",
      imports: [
        "COpenSSL", "CPKCS12", "Cryptography", "CZlib", "EnvironmentText", "GoTemplate", "JOSE", "RegularExpression",
        "X509", "YAML",
      ]),
    Module("VaultRecords", imports: ["Cryptography"]),
    Module("XMLText", imports: ["CExpat"]),
    Module("YAML", imports: ["CYAML"]),
  ], tests: ["ArchiveFixture", "GoFixture"])

/// HTTP, sockets, DNS and traces.
let network = Folder(
  "Network",
  [
    Module("DNSClient", imports: ["CAres", "SocketStream"]),
    Module("GRPC", imports: ["CNGHTTP2", "COpenSSL", "CSystem", "SocketStream"]),
    Module("HTTPClient", imports: ["CCurl", "COpenSSL", "CSystem", "HTTPClientAPI", "SocketStream"]),
    Module("HTTPClientAPI"),
    Module("HTTPServer", imports: ["CNGHTTP2", "COpenSSL", "CSystem", "SocketStream"]),
    Module("ProbeEndpoints", imports: ["HTTPServer", "ServerMetrics"]),
    Module("RequestRetries", imports: ["HTTPClientAPI"]),
    Module("SocketStream", imports: ["COpenSSL", "MemoryFiles"]),
    Module("Tracing", imports: ["HTTPClientAPI", "ServerLogging", "ServerMetrics"]),
  ], tests: ["CertificateFixture", "FiberFixture", "HTTPServerFixture", "NameServerFixture", "SocketFixture"])

/// Clients of other systems, and of Coffer itself.
let clients = Folder(
  "Clients",
  [
    Module("AutoAuth"),
    Module("AWSClient", at: "AWS/Client", imports: ["AWSSignature", "HTTPClientAPI", "RequestRetries", "XMLText"]),
    Module("AWSSignature", at: "AWS/Signature", imports: ["Cryptography", "HTTPClientAPI"]),
    Module("Client", imports: ["HCL", "HTTPClientAPI"]),
    Module("CloudCredentials", imports: ["Cryptography", "HTTPClientAPI", "JOSE", "RequestRetries"]),
    Module("KubernetesClient", imports: ["ChildPrograms", "HTTPClientAPI", "MemoryFiles", "YAML"]),
    Module("LDAPClient", imports: ["CLDAP", "Cryptography", "MemoryFiles", "SocketStream"]),
    Module("MongoDB", imports: ["CMongoDB", "MemoryFiles", "SocketStream"]),
    Module("MySQL", imports: ["CMariaDB", "Cryptography", "MemoryFiles", "SocketStream"]),
    Module("PostgreSQL", imports: ["CPostgreSQL", "MemoryFiles", "SocketStream"]),
    Module("Redis", imports: ["SocketStream"]),
  ], tests: ["EngineFixture", "SocketFixture"])

/// The contracts of built-in parts, plugins and stores, and what several of them share.
let sdk = Folder(
  "SDK",
  [
    Module("ApplicationNotes"),
    Module("AuditAPI"),
    Module("AuditChain", imports: ["AuditAPI", "Cryptography"]),
    Module(
      "DirectoryAccess",
      imports: ["Cryptography", "EngineAPI", "LDAPClient", "LoginBrakes", "NameTemplates", "Rotations", "StorageAPI"]),
    Module("EngineAPI", imports: ["HTTPClientAPI", "StorageAPI"]),
    Module("FieldCopies"),
    Module("IdentityTemplates"),
    Module("IdentityTokens", imports: ["Cryptography", "IdentityTemplates", "JOSE"]),
    Module("KVRotation", imports: ["Rotations"]),
    Module("LoginBrakes", imports: ["Cryptography", "EngineAPI", "StorageAPI"]),
    Module("LoginChecks", imports: ["EngineAPI", "HTTPClientAPI"]),
    Module("ManagedAccounts", imports: ["EngineAPI", "HTTPClientAPI", "RequestRetries", "Rotations", "StorageAPI"]),
    Module("NameTemplates", imports: ["Cryptography", "GoTemplate"]),
    Module("PluginAPI", imports: ["EngineAPI"]),
    Module("Rotations", imports: ["Cryptography", "EngineAPI", "StorageAPI"]),
    Module("SealAPI"),
    Module("SnapshotStorageAPI"),
    Module("StorageAPI"),
    Module("TokenIssuers", imports: ["Cryptography", "EngineAPI", "HTTPClientAPI", "JOSE", "RequestRetries"]),
    Module("TokenParameters", imports: ["EngineAPI"]),
  ], tests: ["EngineFixture", "ExampleEngine"])

/// Secrets engines, auth methods, seals, audit devices and places for snapshots.
let builtIn = Folder(
  "BuiltIn",
  [
    Module(
      "ACME",
      imports: ["Cryptography", "DNSClient", "HTTPClientAPI", "JOSE", "SocketStream", "X509"],
      tests: ["ACMEFixture", "CertificateFixture", "EngineFixture", "NameServerFixture"]),
    Module("AuditConnection", at: "AuditDevices/Connection", imports: ["AuditAPI", "SocketStream"]),
    .auditDevice("File", imports: ["Archive", "AuditChain", "CFileSpace", "CSystem"], tests: []),
    .auditDevice("HTTP", imports: ["Client", "HTTPClientAPI"], tests: ["HTTPClient"]),
    .auditDevice("Socket", imports: ["AuditConnection", "SocketStream"], tests: []),
    .auditDevice("Syslog", imports: ["AuditConnection", "SocketStream"], tests: []),
    .authMethod("AppRole", imports: ["VaultRecords"], tests: ["EngineFixture"]),
    .authMethod(
      "AWS",
      imports: [
        "AWSClient", "AWSSignature", "CAWSCertificates", "ManagedAccounts", "RequestRetries", "VaultRecords", "X509",
        "XMLText",
      ],
      tests: ["CertificateFixture", "EngineFixture"]),
    .authMethod("Azure", imports: ["JOSE", "ManagedAccounts", "TokenIssuers"], tests: ["EngineFixture"]),
    .authMethod("Cert", imports: ["RequestRetries", "X509"], tests: ["CertificateFixture", "EngineFixture"]),
    .authMethod(
      "GCP",
      imports: ["CloudCredentials", "JOSE", "ManagedAccounts", "RequestRetries", "TokenIssuers", "VaultRecords"],
      tests: ["EngineFixture"]),
    .authMethod("GitHub", imports: ["RequestRetries"], tests: ["EngineFixture"]),
    .authMethod(
      "JWT", imports: ["IdentityTokens", "JOSE", "LoginBrakes", "RequestRetries", "TokenIssuers", "VaultRecords"],
      tests: ["EngineFixture"]),
    .authMethod("Kubernetes", imports: ["JOSE", "KubernetesClient", "RequestRetries"], tests: ["EngineFixture"]),
    .authMethod("LDAP", imports: ["DirectoryAccess", "LDAPClient", "Rotations"], tests: ["EngineFixture"]),
    .authMethod("Userpass", tests: ["EngineFixture"]),
    .engine(
      "AWS",
      imports: [
        "AWSClient", "AWSSignature", "ManagedAccounts", "NameTemplates", "RequestRetries", "Rotations", "VaultRecords",
        "XMLText",
      ],
      tests: ["EngineFixture"]),
    .engine("Cubbyhole", tests: []),
    .engine(
      "Database",
      imports: [
        "LoginBrakes", "ManagedAccounts", "MongoDB", "MySQL", "NameTemplates", "PostgreSQL", "Redis", "Rotations",
        "Schedules",
        "SocketStream", "VaultRecords", "X509",
      ],
      tests: ["MemoryStore"]),
    .engine(
      "Kubernetes",
      imports: ["KubernetesClient", "ManagedAccounts", "NameTemplates", "VaultRecords", "YAML"],
      tests: ["EngineFixture"]),
    .engine(
      "KV", imports: ["FieldCopies", "KVRotation", "Protobuf", "Rotations", "VaultRecords"], tests: ["EngineFixture"]),
    .engine(
      "LDAP",
      imports: ["DirectoryAccess", "LDAPClient", "ManagedAccounts", "NameTemplates", "Rotations", "VaultRecords"],
      tests: ["EngineFixture"]),
    .engine(
      "PKI", imports: ["ACME", "DNSClient", "SocketStream", "VaultRecords", "X509"],
      tests: ["ACMEFixture", "EngineFixture", "NameServerFixture"]),
    .engine("RabbitMQ", imports: ["LoginBrakes", "ManagedAccounts", "NameTemplates"], tests: ["EngineFixture"]),
    .engine("SSH", imports: ["SSHKeys", "VaultRecords"], tests: ["EngineFixture"]),
    .engine("TOTP", imports: ["OneTimePasswords", "QRCode"], tests: ["EngineFixture"]),
    .engine("Transit", imports: ["VaultRecords"], tests: ["EngineFixture"]),
    .seal("AWSKMS", imports: ["AWSClient", "HTTPClientAPI", "SealEnvelope"], tests: ["EngineFixture"]),
    .seal("AzureKeyVault", imports: ["SealEnvelope"], tests: ["EngineFixture"]),
    Module(
      "SealEnvelope", at: "Seals/Envelope",
      imports: ["CloudCredentials", "Cryptography", "HTTPClientAPI", "RequestRetries", "SealAPI"]),
    .seal("GCPCKMS", imports: ["SealEnvelope"], tests: ["EngineFixture"]),
    .seal("PKCS11", imports: ["CPKCS11", "SealEnvelope"], tests: []),
    .seal("Shamir", imports: ["Shamir"], tests: []),
    .seal("Static", tests: []),
    .seal("Transit", imports: ["Client", "HTTPClientAPI", "RequestRetries", "SealEnvelope"], tests: ["EngineFixture"]),
    .snapshotStorage(
      "Azure", imports: ["Cryptography", "HTTPClientAPI", "RequestRetries", "XMLText"], tests: ["EngineFixture"]),
    .snapshotStorage(
      "GCS", imports: ["CloudCredentials", "HTTPClientAPI", "RequestRetries"], tests: ["EngineFixture"]),
    .snapshotStorage("Local", tests: []),
    .snapshotStorage("S3", imports: ["AWSClient", "COpenSSL", "HTTPClientAPI", "XMLText"], tests: ["EngineFixture"]),
  ])

/// The kernel, its state machines, and the three mounts that are always there.
let core = Folder(
  "Core",
  [
    Module("AccessPolicy", imports: ["GoTemplate", "HCL", "IdentityTemplates"], tests: []),
    Module("AuditSearch", imports: ["Archive", "CByteSearch"]),
    Module(
      "AuditTrail", imports: ["AuditAPI", "Cryptography", "Filters", "ServerLogging", "ServerMetrics"],
      tests: ["FiberFixture"]),
    Module(
      "Backups",
      imports: [
        "Barrier", "Cryptography", "EngineAPI", "Kernel", "Schedules", "ServerProblems", "SnapshotStorageAPI",
        "StorageAPI",
      ], tests: []),
    Module("Barrier", imports: ["Cryptography", "ServerMetrics", "StorageAPI"], tests: ["EngineFixture"]),
    Module("Events", imports: ["Filters", "ServerMetrics"], tests: []),
    Module("Identity", imports: ["EngineAPI", "StorageAPI"], tests: ["MemoryStore"]),
    Module(
      "IdentityEngine",
      imports: [
        "Cryptography", "EngineAPI", "Identity", "IdentityTokens", "JOSE", "Kernel", "LoginMFA", "OneTimePasswords",
        "QRCode", "StorageAPI", "Tokens", "VaultRecords",
      ]),
    Module(
      "Kernel",
      imports: [
        "AccessPolicy", "Archive", "AuditAPI", "AuditTrail", "Barrier", "Cryptography", "EngineAPI", "Events",
        "FieldCopies", "HTTPClientAPI", "Identity", "IdentityTemplates", "Leases", "LoginMFA", "OpenAPI", "OpenPGP",
        "PluginAPI", "SealAPI", "ServerLogging", "ServerMetrics", "ServerProblems", "Shamir", "StorageAPI", "Tokens",
        "Tracing", "UserLockout",
      ],
      tests: [
        "AppRoleMethod", "CubbyholeEngine", "EngineFixture", "FiberFixture", "GnuPGFixture", "IdentityEngine",
        "KubernetesMethod", "KVEngine", "ShamirSeal", "StaticSeal", "SystemEngine", "TokenMethod",
      ]),
    Module("Leases", imports: ["EngineAPI", "ServerMetrics", "StorageAPI", "Tokens"], tests: ["MemoryStore"]),
    Module("LoginMFA", imports: ["EngineAPI", "OneTimePasswords", "StorageAPI"], tests: ["MemoryStore"]),
    Module("OpenAPI", imports: ["EngineAPI"]),
    Module("ServerProblems", tests: []),
    Module(
      "SystemEngine",
      imports: [
        "AccessPolicy", "ApplicationNotes", "AuditAPI", "AuditSearch", "Backups", "Barrier", "Cryptography", "CSystem",
        "EngineAPI", "Events", "FieldCopies", "Identity", "IdentityTemplates", "Kernel", "Leases", "OpenAPI",
        "PluginAPI", "ServerLogging", "ServerMetrics", "ServerProblems", "StorageAPI", "TokenParameters", "Tokens",
        "UserLockout",
      ]),
    Module("TokenMethod", imports: ["EngineAPI", "Identity", "Kernel", "Tokens"]),
    Module(
      "Tokens",
      imports: ["Cryptography", "EngineAPI", "JOSE", "Protobuf", "ServerMetrics", "StorageAPI", "VaultRecords"],
      tests: ["MemoryStore"]),
    Module("UserLockout", tests: []),
  ])

/// What makes a server of the kernel: storage, consensus, the API and the web interface.
let server = Folder(
  "Server",
  [
    Module(
      "ClusterNode",
      imports: [
        "Backups", "ClusterTransport", "Consensus", "Cryptography", "EngineAPI", "Gateway", "HTTPClientAPI",
        "HTTPServer", "Kernel", "RaftStore", "ServerLogging", "ServerMetrics", "ServerProblems", "StorageAPI",
      ],
      tests: []),
    Module(
      "ClusterTransport",
      imports: ["Consensus", "Cryptography", "HTTPClientAPI", "HTTPServer", "SocketStream", "X509"],
      tests: ["HTTPClient"]),
    Module("Consensus", imports: ["CRaft"], tests: []),
    Module(
      "Gateway",
      imports: ["Cryptography", "EngineAPI", "HTTPServer", "Kernel", "ServerLogging", "ServerMetrics", "WebInterface"],
      tests: [
        "CubbyholeEngine", "IdentityEngine", "KVEngine", "MemoryStore", "ShamirSeal", "SystemEngine", "TokenMethod",
      ]),
    Module(
      "SelfInitialization", imports: ["Cryptography", "KubernetesClient", "SealAPI", "ServerLogging"],
      tests: ["ClusterFixture"]),
    Module(
      "PluginHost",
      imports: [
        "Cryptography", "EngineAPI", "GRPC", "PluginAPI", "PluginPrograms", "Protobuf", "ServerLogging", "StorageAPI",
        "X509",
      ],
      tests: ["EngineFixture"]),
    Module("PluginPrograms", imports: ["Cryptography", "CSandbox"], tests: ["CheckoutFixture", "ChildPrograms"]),
    Module(
      "PodCertificates", imports: ["Cryptography", "KubernetesClient", "ServerLogging", "X509"],
      tests: ["ClusterFixture"]),
    Module("ServerConfiguration", imports: ["AuditAPI", "HCL", "ServerProblems"], tests: []),
    Module("ServiceRegistration", imports: ["KubernetesClient", "ServerLogging"], tests: []),
    Module("MemoryStore", at: "Stores/Memory", imports: ["StorageAPI"], tests: []),
    Module(
      "RaftStore", at: "Stores/Raft", imports: ["CFileSpace", "CLMDB", "Consensus", "CSystem", "StorageAPI"],
      tests: ["FiberFixture"]),
    Module("VaultData", imports: ["Archive", "Cryptography", "Protobuf", "Shamir", "VaultRecords"], tests: []),
    Module(
      "VaultMigration",
      imports: [
        "AccessPolicy", "AppRoleMethod", "AWSEngine", "AWSMethod", "Cryptography", "DatabaseEngine", "EngineAPI",
        "GCPMethod", "Identity", "IdentityEngine", "JWTMethod", "Kernel", "KubernetesEngine", "KVEngine", "LDAPEngine",
        "Leases", "LoginMFA", "OneTimePasswords", "PKIEngine", "PluginAPI", "Protobuf", "SSHEngine", "StorageAPI",
        "TokenMethod", "Tokens", "TransitEngine", "UserLockout", "VaultData", "VaultRecords",
      ],
      tests: ["CheckoutFixture", "CubbyholeEngine", "EngineFixture", "ShamirSeal", "SystemEngine"]),
    Module("WebInterface", imports: ["Archive", "Cryptography", "CWebInterface"], tests: ["CheckoutFixture"]),
  ])

/// What brings secrets to programs and pods.
let workloads = Folder(
  "Workloads",
  [
    Module(
      "Agent",
      imports: [
        "AutoAuth", "ChildPrograms", "Client", "Cryptography", "EnvironmentText", "GoTemplate", "HCL", "HTTPClientAPI",
        "HTTPServer", "RegularExpression", "ServerConfiguration", "ServerLogging", "ServerMetrics",
        "TemplateFunctions", "WorkloadAccess", "X509",
      ]),
    Module("Injector", imports: ["GoTemplate", "KubernetesClient"]),
    Module(
      "InjectorServer",
      imports: [
        "Cryptography", "HTTPServer", "Injector", "KubernetesClient", "ServerLogging", "ServerMetrics", "X509",
      ]),
    Module("ResourceDefinitions", at: "Operator/Definitions", imports: ["KubernetesClient"]),
    Module(
      "ExternalSecrets",
      at: "Operator/ExternalSecrets",
      imports: [
        "Cryptography", "GoTemplate", "KubernetesClient", "Reconciliation", "RegularExpression", "ResourceDefinitions",
        "Schedules", "TemplateFunctions", "WorkloadAccess", "YAML",
      ]),
    Module(
      "Handover",
      at: "Operator/Handover",
      imports: [
        "ExternalSecrets", "KubernetesClient", "KubernetesOperator", "Reconciliation", "ResourceDefinitions",
        "VaultSecrets",
      ]),
    Module(
      "InjectedWorkloads",
      at: "Operator/InjectedWorkloads",
      imports: ["Injector", "KubernetesClient", "Reconciliation", "VaultSecrets", "WorkloadAccess"]),
    Module(
      "ManifestCheck",
      at: "Operator/ManifestCheck",
      imports: [
        "ExternalSecrets", "Injector", "KubernetesClient", "Reconciliation", "RegularExpression", "ResourceDefinitions",
        "VaultSecrets", "WorkloadAccess", "WorkloadStatus", "YAML",
      ]),
    Module(
      "Reconciliation",
      at: "Operator/Reconciliation",
      imports: [
        "Client", "Cryptography", "KubernetesClient", "RegularExpression", "ResourceDefinitions", "WorkloadAccess",
        "X509",
      ]),
    Module(
      "KubernetesOperator",
      at: "Operator/Runtime",
      imports: [
        "AutoAuth", "Client", "Cryptography", "HTTPClientAPI", "KubernetesClient", "Reconciliation",
        "ResourceDefinitions", "ServerLogging", "ServerMetrics", "WorkloadAccess",
      ]),
    Module(
      "VaultSecrets",
      at: "Operator/VaultSecrets",
      imports: [
        "GoTemplate", "KubernetesClient", "Reconciliation", "RegularExpression", "ResourceDefinitions",
        "TemplateFunctions", "WorkloadAccess",
      ]),
    Module("WorkloadAccess", imports: ["Client", "Cryptography", "X509"]),
    Module(
      "WorkloadStatus",
      at: "Operator/Status",
      imports: [
        "ExternalSecrets", "Handover", "Injector", "KubernetesClient", "Reconciliation", "ResourceDefinitions",
        "VaultSecrets",
      ]),
  ], tests: ["CertificateFixture", "CheckoutFixture", "ClusterFixture", "EngineFixture"])

/// The commands that are clients of the API.
let cli = Folder(
  "CLI",
  [
    Module(
      "AuditCommands",
      imports: ["AuditAPI", "AuditChain", "AuditSearch", "Client", "CommandFramework", "Commands"]),
    Module(
      "CommandFramework",
      imports: [
        "AccessPolicy", "Archive", "AutoAuth", "ChildPrograms", "Client", "EngineAPI", "HCL", "HTTPClient",
        "HTTPClientAPI", "MemoryFiles", "SocketStream", "YAML",
      ]),
    Module(
      "Commands",
      imports: [
        "AccessPolicy", "Archive", "AuditSearch", "AWSClient", "AWSSignature", "Client", "CommandFramework",
        "Cryptography", "EngineAPI", "EnvironmentText", "FieldCopies", "HCL", "HTTPClientAPI", "IdentityTemplates",
        "KubernetesClient", "KVRotation", "ResourceDefinitions", "Rotations", "ServerProblems", "WorkloadStatus",
        "X509", "YAML",
      ],
      tests: ["ArchiveFixture", "CheckoutFixture", "CommandTable"]),
    Module(
      "CommandTable",
      imports: [
        "AuditCommands", "CommandFramework", "Commands", "ConfigurationCommands", "EmergencyCommands", "EventCommands",
        "KubernetesCommands", "MigrationCommands",
      ]),
    Module(
      "ConfigurationAsCode",
      imports: [
        "AccessPolicy", "ApplicationNotes", "Client", "EngineAPI", "FieldCopies", "HCL", "HTTPClientAPI", "PluginAPI",
      ], tests: []),
    Module(
      "ConfigurationCommands",
      imports: [
        "AccessPolicy", "Client", "CommandFramework", "Commands", "ConfigurationAsCode", "Cryptography", "FieldCopies",
        "HTTPClientAPI", "KubernetesClient", "KVRotation", "ProbeEndpoints", "Rotations", "ServerLogging",
        "ServerMetrics", "WorkloadAccess", "YAML",
      ],
      tests: ["CheckoutFixture"]),
    Module(
      "EmergencyCommands",
      imports: [
        "AuditSearch", "Client", "CommandFramework", "Commands", "FieldCopies", "KubernetesClient", "KVRotation",
        "Reconciliation", "WorkloadStatus",
      ]),
    Module(
      "EventCommands",
      imports: [
        "Client", "CommandFramework", "Cryptography", "GoTemplate", "HTTPClientAPI", "ServerLogging",
        "TemplateFunctions",
      ]),
    Module(
      "KubernetesCommands",
      imports: [
        "Agent", "Client", "CommandFramework", "Handover", "HTTPClient", "Injector", "InjectorServer",
        "KubernetesClient", "ManifestCheck", "MemoryFiles", "Reconciliation", "ResourceDefinitions", "SocketStream",
        "WorkloadStatus",
      ]),
    Module(
      "MigrationCommands",
      imports: [
        "Archive", "Client", "CommandFramework", "Commands", "Cryptography", "EnvironmentText", "KubernetesClient",
        "YAML",
      ]),
  ])

/// Puts the parts together: the server, the agent, the operator and the injector.
let program = Folder(
  "Program",
  [
    Module(
      "Program", at: "",
      imports: [
        "Agent", "AppRoleMethod", "AuditAPI", "AutoAuth", "AWSClient", "AWSEngine", "AWSKMSSeal", "AWSMethod",
        "AWSSignature", "AzureKeyVaultSeal", "AzureMethod", "AzureSnapshotStorage", "Backups", "CCommit", "CertMethod",
        "ChildPrograms", "Client", "CloudCredentials", "ClusterNode", "CommandFramework", "Commands", "CommandTable",
        "ConfigurationAsCode", "ConfigurationCommands", "Cryptography", "CSystem", "CubbyholeEngine", "DatabaseEngine",
        "EngineAPI", "ExternalSecrets", "FileAuditDevice", "Gateway", "GCPCKMSSeal", "GCPMethod", "GCSSnapshotStorage",
        "GitHubMethod", "Handover", "HCL", "HTTPAuditDevice", "HTTPClient", "HTTPClientAPI", "HTTPServer",
        "IdentityEngine", "InjectedWorkloads", "Injector", "InjectorServer", "JWTMethod", "Kernel", "KubernetesClient",
        "KubernetesCommands", "KubernetesEngine", "KubernetesMethod", "KubernetesOperator", "KVEngine", "LDAPEngine",
        "LDAPMethod", "LocalSnapshotStorage", "MemoryFiles", "MemoryStore", "MigrationCommands", "PKCS11Seal",
        "PKIEngine", "PluginAPI", "PluginHost", "PluginPrograms", "PodCertificates", "ProbeEndpoints",
        "RabbitMQEngine", "RaftStore", "Reconciliation", "RequestRetries", "ResourceDefinitions", "S3SnapshotStorage",
        "Schedules", "SealAPI", "SealEnvelope", "SelfInitialization", "ServerConfiguration", "ServerLogging",
        "ServerMetrics", "ServerProblems", "ServiceRegistration", "ShamirSeal", "SnapshotStorageAPI",
        "SocketAuditDevice", "SocketStream", "SSHEngine", "StaticSeal", "StorageAPI", "SyslogAuditDevice",
        "SystemEngine", "TokenMethod", "TOTPEngine", "Tracing", "TransitEngine", "TransitSeal", "UserLockout",
        "UserpassMethod", "VaultData", "VaultMigration", "VaultRecords", "VaultSecrets", "WorkloadStatus", "X509",
        "YAML",
      ],
      tests: ["CheckoutFixture", "EngineFixture"])
  ])

/// The program's runtime is static, because the shared one ignores CEmptyNormalization. The thread sanitizer sees no
/// locks in a static one, and takes lazy initialisation for a race, so sanitizers get that of Scripts/test-runtime.
let runtimeFlags: [String] = Context.environment["COFFER_SANITIZER"] == nil ? ["-static-stdlib"] : []

/// The program has a target of its own, because unit tests would inherit its linker settings. With RELRO, the loader
/// makes the table of symbols read-only.
let executable = Target.executableTarget(
  name: "coffer", dependencies: dependencies(["CEmptyNormalization", "Primitives", "Program"]), path: "Sources/coffer",
  swiftSettings: swiftSettings(),
  linkerSettings: [.unsafeFlags(runtimeFlags + ["-Xlinker", "-zrelro", "-Xlinker", "-znow"])])

/// What several test targets share, in Tests/Support.
let fixtures: [Target] = [
  fixture("ACMEFixture", imports: ["Cryptography", "JOSE"]),
  fixture("ArchiveFixture", imports: ["Archive"]),
  fixture("CertificateFixture", imports: ["FolderFixture"]),
  fixture("CheckoutFixture"),
  fixture("ClusterFixture", imports: ["KubernetesClient", "Reconciliation"]),
  fixture("EngineFixture", imports: ["EngineAPI", "HTTPClientAPI", "MemoryStore", "StorageAPI"]),
  fixture("ExampleEngine", imports: ["EngineAPI", "HTTPClientAPI", "ManagedAccounts"]),
  fixture("FiberFixture", imports: ["CSystem", "TimeFixture"]),
  fixture("FolderFixture"),
  fixture("GnuPGFixture", imports: ["FolderFixture"]),
  fixture("GoFixture", imports: ["CheckoutFixture", "GoTemplate"], excluding: ["recorded"]),
  fixture("HTTPServerFixture", imports: ["FolderFixture", "HTTPServer", "TimeFixture"]),
  fixture("NameServerFixture", imports: ["DNSClient"]),
  fixture("ProgramFixture"),
  fixture("SampleFixture"),
  fixture("SocketFixture"),
  fixture("StringFixture"),
  fixture("TimeFixture"),
]

/// The system tests run these, because they need an API server.
let clusterTests = Target.testTarget(
  name: "KubernetesClusterTests", dependencies: dependencies(["HTTPClient", "ResourceDefinitions", "TimeFixture"]),
  path: "Tests/System/kubernetes/api/ClientTests", swiftSettings: swiftSettings())

let benchmark = Target.executableTarget(
  name: "coffer-bench", dependencies: dependencies(["CSystem"]), path: "Benchmarks/Load",
  swiftSettings: swiftSettings())

let folders = [base, crypto, formats, network, clients, sdk, builtIn, core, server, workloads, cli, program]

let package = Package(
  name: "coffer",
  products: [.executable(name: "coffer", targets: ["coffer"])],
  targets: cLibraries + folders.flatMap(\.targets) + fixtures + [executable, clusterTests, benchmark],
  // C23, under the name that the Clang of Swift 6.0 knows.
  cLanguageStandard: .gnu2x)

// The package manager compiles a target again only if a direct dependency has changed, and code that expects an older
// layout of a type crashes. So each target depends on all that it reaches. Lint asks for the table as it is written.
if Context.environment["COFFER_DECLARED_IMPORTS"] == nil {
  let byName = Dictionary(uniqueKeysWithValues: package.targets.map { ($0.name, $0) })
  for target in package.targets { target.dependencies = dependencies(reachable(from: target, in: byName)) }
}

// Tests spend much of their time in strings and JSON, so Scripts/quick-build optimises these. Their assertions stay.
if Context.environment["COFFER_QUICK_BUILD"] != nil {
  for target in package.targets where ["JSONText", "Primitives"].contains(target.name) {
    target.swiftSettings?.append(.unsafeFlags(["-Xfrontend", "-O", "-assert-config", "Debug"]))
  }
}

// Every request calls many small functions of these modules, so an optimised build lets others inline them. Swift 6.0
// does that for `package` declarations only in a module that is built for testing.
if Context.environment["COFFER_QUICK_BUILD"] == nil {
  let inlined: Set<String> = [
    "AccessPolicy", "AuditTrail", "Cryptography", "EngineAPI", "HTTPServer", "IdentityTemplates", "JSONText",
    "Primitives", "ServerMetrics", "StorageAPI", "Tokens",
  ]
  for target in package.targets where inlined.contains(target.name) {
    target.swiftSettings?.append(
      .unsafeFlags(["-cross-module-optimization", "-enable-testing"], .when(configuration: .release)))
  }
  // Optimising takes five to ten times as long as compiling. These modules run once, or wait for another system most of
  // their time, and leave parsing, printing and cryptography to other modules.
  let unoptimised: Set<String> = [
    // The command line.
    "Commands", "CommandTable", "ConfigurationAsCode", "ConfigurationCommands", "EmergencyCommands", "EventCommands",
    "Handover", "KubernetesCommands", "ManifestCheck", "MigrationCommands", "WorkloadStatus",
    // The start of a server.
    "PodCertificates", "Program", "SelfInitialization", "ServerConfiguration", "ServiceRegistration",
    // Seals that call another system.
    "AWSKMSSeal", "AzureKeyVaultSeal", "GCPCKMSSeal", "TransitSeal",
  ]
  // In Swift 6.0, that pass ends the compiler when it meets a specialisation from one of the modules above.
  let flags = ["-Onone", "-assert-config", "Release", "-Xllvm", "-sil-disable-pass=use-prespecialized"]
  for target in package.targets where isOwnCompiler() && unoptimised.contains(target.name) {
    target.swiftSettings?.append(.unsafeFlags(flags, .when(configuration: .release)))
  }
}

// All test targets become one program. FILTER and `make simulate` name those that they need, with commas between them.
if let wanted = Context.environment["COFFER_TEST_TARGET"]?.split(separator: ",") {
  package.targets.removeAll { $0.isTest && !wanted.contains($0.name[...]) }
}

// MARK: The types of the table

/// A folder of Sources. Its unit tests are at the same place in Tests/Unit.
struct Folder {
  let targets: [Target]

  /// - Parameter tests: gives the whole folder one test target, with these further dependencies. Folders with engines,
  ///   or with tests that use them, have a test target for each module. A change in one plugin then compiles less.
  init(_ name: String, _ modules: [Module], tests: [String]? = nil) {
    let implied = name == "Base" ? [] : essentials()
    var targets = modules.flatMap { $0.targets(in: name, implied: implied) }
    if let tests { targets.append(testTarget("\(name)Tests", at: name, modules.map(\.name) + tests)) }
    self.targets = targets
  }
}

/// A Swift module.
struct Module {
  let name: String
  private let path: String
  private let imports: [String]
  private let tests: [String]?

  /// - Parameter tests: gives the module a test target. It can import what the module does, and these.
  init(_ name: String, at path: String? = nil, imports: [String] = [], tests: [String]? = nil) {
    self.name = name
    self.path = path ?? name
    self.imports = imports
    self.tests = tests
  }

  static func engine(_ name: String, imports: [String] = [], tests: [String]? = nil) -> Module {
    Module("\(name)Engine", at: "Engines/\(name)", imports: engineContract + imports, tests: tests)
  }

  static func authMethod(_ name: String, imports: [String] = [], tests: [String]? = nil) -> Module {
    let contract = engineContract + ["LoginChecks", "TokenParameters"]
    return Module("\(name)Method", at: "AuthMethods/\(name)", imports: contract + imports, tests: tests)
  }

  static func seal(_ name: String, imports: [String] = [], tests: [String]? = nil) -> Module {
    Module("\(name)Seal", at: "Seals/\(name)", imports: ["Cryptography", "SealAPI"] + imports, tests: tests)
  }

  static func auditDevice(_ name: String, imports: [String] = [], tests: [String]? = nil) -> Module {
    Module("\(name)AuditDevice", at: "AuditDevices/\(name)", imports: ["AuditAPI"] + imports, tests: tests)
  }

  static func snapshotStorage(_ name: String, imports: [String] = [], tests: [String]? = nil) -> Module {
    Module(
      "\(name)SnapshotStorage", at: "SnapshotStorage/\(name)", imports: ["SnapshotStorageAPI"] + imports, tests: tests)
  }

  private static var engineContract: [String] { ["Cryptography", "EngineAPI", "HTTPClientAPI", "StorageAPI"] }

  func targets(in folder: String, implied: [String]) -> [Target] {
    let target = Target.target(
      name: name, dependencies: dependencies(implied + imports), path: "Sources/\(folder)/\(path)",
      swiftSettings: swiftSettings())
    guard let tests else { return [target] }
    return [target, testTarget("\(name)Tests", at: "\(folder)/\(path)", [name] + tests)]
  }
}

/// What every module above Base may import.
func essentials() -> [String] { ["Files", "JSONText", "Primitives", "SecretMemory"] }

/// - Parameter isStatic: puts the library into the dynamic build too, so that upgrades start on machines without it.
///   `built_in_packages` in Scripts/Release/packing.sh must name its package.
func cLibrary(
  _ name: String, links: [String] = [], isStatic: Bool = false, settings: [CSetting] = [], excluding: [String] = []
) -> Target {
  let hardening: [CSetting] = [
    .unsafeFlags(["-fstack-protector-strong"]),
    // Fortification needs optimisation.
    .unsafeFlags(["-U_FORTIFY_SOURCE", "-D_FORTIFY_SOURCE=2"], .when(configuration: .release)),
  ]
  return .target(
    name: name, path: "Sources/CLibraries/\(name)", exclude: excluding, cSettings: settings + hardening,
    linkerSettings: links.map { .linkedLibrary(isStatic ? ":lib\($0).a" : $0) })
}

/// A folder in /usr/include. "=" stands for the root of the target's libraries, which only the cached toolchain has.
func systemHeaders(_ folder: String) -> CSetting {
  .unsafeFlags(["-I\(Context.environment["SDKROOT"] == nil ? "" : "=")/usr/include/\(folder)"])
}

func fixture(_ name: String, imports: [String] = [], excluding: [String] = []) -> Target {
  .target(
    name: name, dependencies: dependencies(essentials() + imports), path: "Tests/Support/\(name)", exclude: excluding,
    swiftSettings: swiftSettings())
}

func testTarget(_ name: String, at path: String, _ imports: [String]) -> Target {
  let common = ["FolderFixture", "ProgramFixture", "SampleFixture", "StringFixture", "TimeFixture"]
  return .testTarget(
    name: name, dependencies: dependencies(imports + common), path: "Tests/Unit/\(path)", swiftSettings: swiftSettings()
  )
}

func dependencies(_ names: [String]) -> [Target.Dependency] { names.map { .target(name: $0) } }

/// The names of a target's dependencies, direct and indirect.
func reachable(from start: Target, in targets: [String: Target]) -> [String] {
  var (found, open): (Set<String>, [Target]) = ([], [start])
  while let target = open.popLast() {
    for case .targetItem(let name, _) in target.dependencies where found.insert(name).inserted {
      if let dependency = targets[name] { open.append(dependency) }
    }
  }
  return found.sorted()
}

func swiftSettings() -> [SwiftSetting] {
  // Debian's compiler is built with assertions, so it checks its own intermediate results again and again. The objects
  // are the same without that.
  let selfChecks = [
    "-disable-ast-verifier", "-disable-experimental-parser-round-trip", "-disable-round-trip-debug-types",
    "-disable-verify-exclusivity", "-sil-verify-none",
  ]
  let strict = SwiftSetting.unsafeFlags(["-warnings-as-errors"] + selfChecks.flatMap { ["-Xfrontend", $0] })
  return [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    // Scripts/quick-build turns the checks at run time on again. The compiler's checks always apply.
    .unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release)),
  ] + (isOwnCompiler() ? [strict] : [])
}

/// Another compiler has other warnings, and may not know the internal options of this one.
func isOwnCompiler() -> Bool {
  #if compiler(>=6.0.3) && compiler(<6.0.4)
    true
  #else
    false
  #endif
}
