// swift-tools-version: 6.0
import PackageDescription

// The layers of docs/architecture.md, lowest first. A target sees what is named here and nothing else: the build runs
// with `--explicit-target-dependency-import-check error`.

/// Lists that several targets share (global variables of a manifest belong to the main actor; these do not).
enum Shared {
  static var settings: [SwiftSetting] {
    [
      .enableUpcomingFeature("ExistentialAny"),
      .enableUpcomingFeature("InternalImportsByDefault"),
      .unsafeFlags(["-warnings-as-errors"]),
      // Debug builds, and so the unit tests, check exclusive access at run time. The compiler's checks always apply.
      .unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release)),
    ]
  }
  static var primitives: [Target.Dependency] { ["Primitives", "SecretMemory"] }
  static var codecs: [Target.Dependency] { primitives + ["JSONText"] }
  /// What a secrets engine or an auth method may see: the contract and what lies below it.
  static var engine: [Target.Dependency] {
    codecs + ["Cryptography", "StorageAPI", "HTTPClientAPI", "EngineAPI"]
  }
}

/// A library target at `Sources/<path>` with its tests at `Tests/<name>Tests`, where there are any.
func layer(_ name: String, path: String? = nil, _ dependencies: [Target.Dependency] = []) -> Target {
  .target(name: name, dependencies: dependencies, path: "Sources/\(path ?? name)", swiftSettings: Shared.settings)
}

func tests(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
  .testTarget(
    name: "\(name)Tests", dependencies: [.byName(name: name)] + dependencies, path: "Tests/\(name)Tests",
    swiftSettings: Shared.settings)
}

func engine(_ name: String, _ more: [Target.Dependency] = []) -> Target {
  layer("\(name)Engine", path: "Engines/\(name)", Shared.engine + more)
}
func store(_ name: String, _ library: [Target.Dependency] = []) -> Target {
  layer("\(name)Store", path: "Stores/\(name)", Shared.primitives + ["StorageAPI"] + library)
}
func seal(_ name: String, _ more: [Target.Dependency] = []) -> Target {
  layer("\(name)Seal", path: "Seals/\(name)", Shared.primitives + ["Cryptography", "SealAPI"] + more)
}
func authMethod(_ name: String, _ more: [Target.Dependency] = []) -> Target {
  layer("\(name)Method", path: "AuthMethods/\(name)", Shared.engine + ["TokenParameters", "LoginChecks"] + more)
}
func auditDevice(_ name: String, _ more: [Target.Dependency]) -> Target {
  layer("\(name)AuditDevice", path: "AuditDevices/\(name)", Shared.primitives + ["AuditAPI"] + more)
}

let package = Package(
  name: "coffer",
  products: [.executable(name: "coffer", targets: ["coffer"])],
  targets: [
    // C libraries, each used by exactly one Swift target.
    .target(name: "CSystem", path: "Sources/CSystem"),
    .target(name: "CHeldLocks", path: "Sources/CHeldLocks"),
    .target(
      name: "COpenSSL", path: "Sources/COpenSSL", linkerSettings: [.linkedLibrary("ssl"), .linkedLibrary("crypto")]),
    .target(name: "CNGHTTP2", path: "Sources/CNGHTTP2", linkerSettings: [.linkedLibrary("nghttp2")]),
    .target(name: "CCrypt", path: "Sources/CCrypt", linkerSettings: [.linkedLibrary("crypt")]),
    .target(name: "CPKCS12", path: "Sources/CPKCS12", linkerSettings: [.linkedLibrary("crypto")]),
    .target(name: "CZlib", path: "Sources/CZlib", linkerSettings: [.linkedLibrary("z")]),
    .target(name: "CQRencode", path: "Sources/CQRencode", linkerSettings: [.linkedLibrary("qrencode")]),
    .target(name: "CYAML", path: "Sources/CYAML", linkerSettings: [.linkedLibrary("yaml")]),
    .target(name: "CLMDB", path: "Sources/CLMDB", linkerSettings: [.linkedLibrary("lmdb")]),
    .target(name: "CPostgreSQL", path: "Sources/CPostgreSQL", linkerSettings: [.linkedLibrary("pq")]),
    .target(name: "CCurl", path: "Sources/CCurl"),  // loads its library itself
    .target(name: "CMariaDB", path: "Sources/CMariaDB"),  // loads its library itself
    .target(  // loads its library itself
      name: "CMongoDB", path: "Sources/CMongoDB",
      cSettings: [.unsafeFlags(["-I/usr/include/libmongoc-1.0", "-I/usr/include/libbson-1.0"])]),
    .target(name: "CPKCS11", path: "Sources/CPKCS11"),  // loads the libraries of vendors
    .target(name: "CRNP", path: "Sources/CRNP"),  // loads its library itself
    .target(name: "CMemoryFile", path: "Sources/CMemoryFile"),
    .target(name: "CFileSpace", path: "Sources/CFileSpace"),
    .target(
      name: "CWebInterface", path: "Sources/CWebInterface", cSettings: [.headerSearchPath("../WebInterface/Files")]),
    .target(name: "CLDAP", path: "Sources/CLDAP"),  // loads its library itself
    .target(name: "CRaft", path: "Sources/CRaft"),  // loads its library itself

    // Primitives and Shared.codecs.
    layer("SecretMemory", ["CSystem"]),
    layer("Primitives", ["CSystem", "CHeldLocks"]),
    layer("JSONText", ["Primitives"]),
    layer("HCL", ["Primitives", "JSONText"]),
    layer("Cryptography", Shared.primitives + ["COpenSSL", "CCrypt"]),
    layer("X509", Shared.primitives + ["Cryptography", "COpenSSL"]),
    layer("OneTimePasswords", Shared.primitives + ["Cryptography"]),
    layer("Archive", ["Primitives", "CZlib"]),
    layer("YAML", ["Primitives", "JSONText", "CYAML"]),
    layer("XMLText", ["Primitives"]),
    layer("QRCode", ["Primitives", "Archive", "CQRencode"]),
    layer("MemoryFiles", Shared.primitives + ["CMemoryFile"]),
    layer("PostgreSQL", Shared.primitives + ["CPostgreSQL", "MemoryFiles"]),
    layer("SocketStream", Shared.primitives + ["COpenSSL", "MemoryFiles"]),
    layer("LDAPClient", Shared.primitives + ["Cryptography", "CLDAP", "MemoryFiles", "SocketStream"]),
    layer("MySQL", Shared.primitives + ["CMariaDB", "Cryptography", "MemoryFiles", "SocketStream"]),
    layer("Redis", Shared.primitives + ["SocketStream"]),
    layer("MongoDB", Shared.primitives + ["CMongoDB", "MemoryFiles"]),
    layer("JOSE", Shared.codecs + ["Cryptography"]),
    layer("SSHKeys", Shared.primitives + ["Cryptography"]),
    layer("OpenPGP", Shared.primitives + ["CRNP"]),
    layer("DNSClient", ["Primitives"]),
    layer("ServerLogging", Shared.codecs),
    layer("ServerMetrics", ["Primitives", "JSONText"]),

    // Contracts.
    layer("StorageAPI", ["Primitives"]),
    layer("SealAPI", Shared.codecs),
    layer("AuditAPI", Shared.codecs),
    layer("SnapshotStorageAPI", Shared.codecs),
    layer("HTTPClientAPI", Shared.primitives),
    layer("Tracing", Shared.codecs + ["HTTPClientAPI", "ServerLogging", "ServerMetrics"]),
    layer("EngineAPI", Shared.codecs + ["StorageAPI", "HTTPClientAPI"]),

    // Other systems that several programs use.
    layer("AWSSignature", path: "AWS/Signature", Shared.primitives + ["Cryptography", "HTTPClientAPI"]),
    layer("AWSClient", path: "AWS/Client", Shared.codecs + ["XMLText", "AWSSignature", "HTTPClientAPI"]),
    layer("AccessTokens", Shared.codecs + ["Cryptography", "JOSE", "HTTPClientAPI"]),
    // Schedules as in crontab(5).
    layer("Schedules", ["Primitives"]),
    layer("KubernetesClient", Shared.codecs + ["HTTPClientAPI", "YAML", "MemoryFiles"]),

    // The Kubernetes operator: a core without side effects, the resources that it serves, and the program around them.
    layer("ResourceDefinitions", path: "Operator/Definitions", ["Primitives", "JSONText", "KubernetesClient"]),
    layer(
      "Reconciliation", path: "Operator/Reconciliation", Shared.codecs + ["Cryptography", "KubernetesClient"]),
    layer(
      "VaultSecrets", path: "Operator/VaultSecrets",
      Shared.codecs + [
        "Cryptography", "KubernetesClient", "Reconciliation", "GoTemplate", "TemplateFunctions", "RegularExpression",
      ]),
    layer(
      "ExternalSecrets", path: "Operator/ExternalSecrets",
      Shared.codecs + [
        "Cryptography", "YAML", "KubernetesClient", "Reconciliation", "GoTemplate", "TemplateFunctions",
        "RegularExpression", "Schedules",
      ]),
    layer(
      "KubernetesOperator", path: "Operator/Runtime",
      Shared.codecs + [
        "Cryptography", "HTTPClientAPI", "KubernetesClient", "Reconciliation", "AutoAuth", "ServerLogging",
        "ServerMetrics",
      ]),

    // The webhook that adds agents to pods: its decisions. InjectorServer is the program around them.
    layer("Injector", ["Primitives", "JSONText"]),
    layer(
      "InjectedWorkloads", path: "Operator/InjectedWorkloads",
      Shared.codecs + ["KubernetesClient", "Reconciliation", "VaultSecrets", "Injector"]),
    // Checks manifests before they are applied, with the code that serves them later.
    layer(
      "ManifestCheck", path: "Operator/ManifestCheck",
      Shared.codecs + ["YAML", "KubernetesClient", "Reconciliation", "VaultSecrets", "ExternalSecrets", "Injector"]),

    // Proofs that a client controls a name, for the certificate authority.
    layer(
      "ACME", Shared.codecs + ["Cryptography", "COpenSSL", "X509", "JOSE", "HTTPClientAPI", "DNSClient"]),

    // How programs log in to a server and keep their token.
    layer("AutoAuth", Shared.codecs),

    // What the roles of all auth methods have in common.
    layer("TokenParameters", Shared.engine),
    layer("LoginChecks", Shared.engine),
    // The keys and claims of tokens that other systems signed.
    layer("TokenIssuers", Shared.engine + ["JOSE"]),

    // Templates in the language of Go, for the agent and the operator.
    layer("RegularExpression", ["Primitives"]),
    layer("GoTemplate", ["Primitives", "JSONText"]),
    layer(
      "TemplateFunctions",
      Shared.codecs + [
        "GoTemplate", "RegularExpression", "Cryptography", "X509", "JOSE", "YAML", "COpenSSL", "CPKCS12",
      ]),

    // Names that secrets engines make up.
    layer("NameTemplates", Shared.primitives + ["Cryptography", "GoTemplate"]),

    // Accounts that secrets engines manage in other systems.
    layer("ManagedAccounts", Shared.codecs + ["StorageAPI", "HTTPClientAPI", "EngineAPI"]),

    // What the LDAP auth method and secrets engine have in common.
    layer(
      "DirectoryAccess",
      Shared.codecs + ["Cryptography", "StorageAPI", "EngineAPI", "LDAPClient", "NameTemplates"]),

    // Encryption at rest, and pure decisions.
    layer("Shamir", Shared.primitives),
    // Reads what a HashiCorp Vault has stored.
    layer("VaultData", Shared.codecs + ["Cryptography", "Archive", "Shamir"]),
    layer("Barrier", Shared.codecs + ["Cryptography", "StorageAPI", "ServerMetrics"]),
    layer("AccessPolicy", Shared.codecs + ["HCL"]),
    layer("AuditChain", Shared.codecs + ["Cryptography", "AuditAPI"]),
    layer("Consensus", ["Primitives", "CRaft"]),

    // State machines that the kernel drives: who may come in, and what is written down about it.
    layer("IdentityTokens", Shared.codecs + ["Cryptography", "JOSE", "AccessPolicy"]),
    layer(
      "Tokens",
      Shared.codecs + [
        "Cryptography", "JOSE", "StorageAPI", "EngineAPI", "ServerLogging", "ServerMetrics", "VaultData",
      ]),
    layer("Identity", Shared.codecs + ["StorageAPI", "EngineAPI"]),
    layer("Leases", Shared.codecs + ["StorageAPI", "EngineAPI", "Tokens", "ServerMetrics"]),
    layer("UserLockout", ["Primitives", "JSONText"]),
    layer("Events", ["Primitives", "JSONText", "ServerMetrics"]),
    layer("LoginMFA", Shared.codecs + ["OneTimePasswords", "StorageAPI", "EngineAPI"]),
    layer("AuditTrail", Shared.codecs + ["Cryptography", "AuditAPI", "ServerLogging", "ServerMetrics"]),

    // Leaves.
    store("Memory"),
    store("Raft", ["CLMDB", "Consensus"]),
    seal("Shamir", ["Shamir"]),
    seal("Static"),
    layer(
      "SealEnvelope", path: "Seals/Envelope",
      Shared.codecs + ["Cryptography", "SealAPI", "AccessTokens", "HTTPClientAPI"]),
    seal("Transit", ["JSONText", "HTTPClientAPI", "SealEnvelope"]),
    seal("AWSKMS", ["JSONText", "AWSClient", "HTTPClientAPI", "SealEnvelope"]),
    seal("GCPCKMS", ["JSONText", "SealEnvelope"]),
    seal("AzureKeyVault", ["JSONText", "SealEnvelope"]),
    seal("PKCS11", ["CPKCS11", "SealEnvelope"]),
    layer("LocalSnapshotStorage", path: "SnapshotStorage/Local", Shared.codecs + ["SnapshotStorageAPI"]),
    layer(
      "S3SnapshotStorage", path: "SnapshotStorage/S3",
      Shared.codecs + ["XMLText", "AWSClient", "HTTPClientAPI", "SnapshotStorageAPI"]),
    layer(
      "GCSSnapshotStorage", path: "SnapshotStorage/GCS",
      Shared.codecs + ["AccessTokens", "HTTPClientAPI", "SnapshotStorageAPI"]),
    layer(
      "AzureSnapshotStorage", path: "SnapshotStorage/Azure",
      Shared.codecs + ["Cryptography", "XMLText", "HTTPClientAPI", "SnapshotStorageAPI"]),
    layer("AuditConnection", path: "AuditDevices/Connection", ["Primitives", "AuditAPI"]),
    auditDevice("File", ["CSystem", "CFileSpace", "JSONText", "Archive", "AuditChain"]),
    auditDevice("Socket", ["AuditConnection"]),
    auditDevice("Syslog", ["AuditConnection"]),
    auditDevice("HTTP", ["JSONText", "Client", "HTTPClientAPI"]),
    engine("KV", ["VaultData"]),
    engine("Cubbyhole"),
    engine("Transit"),
    engine("TOTP", ["OneTimePasswords", "QRCode"]),
    engine(
      "Database",
      [
        "ManagedAccounts", "PostgreSQL", "MySQL", "Redis", "MongoDB", "SocketStream", "NameTemplates", "Schedules",
        "VaultData",
      ]),
    engine("SSH", ["SSHKeys", "VaultData"]),
    engine("PKI", ["X509", "ACME", "DNSClient", "VaultData"]),
    engine("AWS", ["AWSClient", "AWSSignature", "ManagedAccounts", "NameTemplates", "VaultData", "XMLText"]),
    engine("Kubernetes", ["KubernetesClient", "ManagedAccounts", "NameTemplates", "VaultData", "YAML"]),
    engine("LDAP", ["DirectoryAccess", "LDAPClient", "ManagedAccounts", "NameTemplates", "VaultData"]),
    engine("RabbitMQ", ["ManagedAccounts", "NameTemplates"]),
    authMethod("Userpass"),
    authMethod("AppRole", ["VaultData"]),
    authMethod("JWT", ["JOSE", "TokenIssuers", "IdentityTokens", "VaultData"]),
    authMethod("Cert", ["X509"]),
    authMethod("Kubernetes", ["JOSE", "YAML", "KubernetesClient"]),
    authMethod("LDAP", ["DirectoryAccess", "LDAPClient", "NameTemplates"]),
    authMethod("GitHub"),
    authMethod("GCP", ["AccessTokens", "JOSE", "TokenIssuers", "VaultData"]),
    authMethod("Azure", ["JOSE", "TokenIssuers"]),
    authMethod("AWS", ["AWSClient", "AWSSignature", "VaultData", "X509", "XMLText"]),

    // The kernel, and the two engines that are its own face.
    layer(
      "Kernel",
      Shared.codecs + [
        "Cryptography", "StorageAPI", "SealAPI", "AuditAPI", "SnapshotStorageAPI", "HTTPClientAPI", "EngineAPI",
        "Barrier", "Shamir", "OpenPGP", "AccessPolicy", "HCL", "Archive",
        "Tokens", "Leases", "UserLockout", "LoginMFA", "AuditTrail", "Identity", "Events", "ServerLogging",
        "ServerMetrics", "Tracing",
      ]),
    layer(
      "IdentityEngine", path: "Engines/Identity",
      Shared.engine + [
        "Kernel", "Identity", "IdentityTokens", "JOSE", "LoginMFA", "OneTimePasswords", "QRCode", "VaultData",
      ]),
    layer("TokenMethod", path: "AuthMethods/Token", Shared.engine + ["Kernel", "Tokens"]),
    layer(
      "SystemEngine", path: "Engines/System",
      Shared.engine + [
        "CSystem", "Kernel", "Tokens", "Leases", "UserLockout", "AuditTrail", "AccessPolicy", "AuditAPI", "SealAPI",
        "HCL", "Events", "Identity", "TokenParameters",
        "ServerLogging", "ServerMetrics",
      ]),

    // Converts the data of a HashiCorp Vault.
    layer(
      "VaultMigration",
      Shared.engine + [
        "VaultData", "Kernel", "Tokens", "Leases", "Identity", "LoginMFA", "OneTimePasswords", "AccessPolicy",
        "UserLockout", "TokenMethod", "IdentityEngine", "KVEngine", "DatabaseEngine", "PKIEngine", "SSHEngine",
        "AppRoleMethod", "JWTMethod", "GCPMethod", "AWSMethod", "AWSEngine", "KubernetesEngine", "LDAPEngine",
      ]),

    // Edges.
    layer("HTTPClient", Shared.primitives + ["CSystem", "CCurl", "COpenSSL", "HTTPClientAPI"]),
    layer("HTTPServer", ["Primitives", "CSystem", "COpenSSL", "CNGHTTP2"]),
    layer("ClusterTransport", Shared.primitives + ["Cryptography", "Consensus", "HTTPClientAPI", "HTTPServer"]),
    layer("ServiceRegistration", Shared.codecs + ["KubernetesClient", "ServerLogging"]),
    layer(
      "ClusterNode",
      Shared.codecs + [
        "Cryptography", "EngineAPI", "HTTPClientAPI", "HTTPServer", "Consensus", "ClusterTransport", "Gateway",
        "Kernel", "RaftStore", "ServerLogging", "StorageAPI",
      ]),
    layer(
      "InjectorServer",
      Shared.codecs + [
        "Cryptography", "X509", "KubernetesClient", "Injector", "HTTPServer", "ServerLogging", "ServerMetrics",
      ]),
    .target(
      name: "WebInterface", dependencies: ["Primitives", "Archive", "Cryptography", "CWebInterface"],
      path: "Sources/WebInterface", exclude: ["Files", "README.md", "package.json"], swiftSettings: Shared.settings),
    layer(
      "Gateway",
      Shared.codecs + [
        "Cryptography", "HTTPServer", "Kernel", "EngineAPI", "ServerLogging", "ServerMetrics", "WebInterface",
      ]),
    layer("ServerConfiguration", Shared.codecs + ["HCL"]),
    layer("Client", Shared.codecs + ["HTTPClientAPI"]),
    layer(
      "Agent",
      Shared.codecs + [
        "Cryptography", "X509", "HCL", "HTTPClientAPI", "ServerLogging", "ServerMetrics", "AutoAuth", "Client",
        "HTTPServer", "ServerConfiguration", "GoTemplate", "TemplateFunctions",
      ]),
    layer("ConfigurationFiles", Shared.codecs + ["HCL", "AccessPolicy", "Client"]),
    layer(
      "Commands",
      Shared.codecs + [
        "ConfigurationFiles", "Archive", "YAML", "Client", "HCL", "AccessPolicy", "Cryptography", "X509", "CSystem",
        "AuditAPI", "AuditChain", "StorageAPI", "EngineAPI", "HTTPClientAPI", "HTTPClient", "ResourceDefinitions",
        "Injector", "DNSClient", "AWSSignature", "KubernetesClient", "MemoryFiles",
      ]),

    .executableTarget(
      name: "coffer",
      dependencies: Shared.codecs + [
        "CSystem", "Cryptography", "StorageAPI", "SealAPI", "AuditAPI", "EngineAPI", "Barrier", "AccessPolicy",
        "ServerLogging", "ServerMetrics", "HTTPClientAPI", "HTTPClient", "KubernetesClient", "KubernetesOperator",
        "Reconciliation", "ResourceDefinitions", "VaultSecrets", "MemoryStore", "RaftStore", "ShamirSeal",
        "StaticSeal", "TransitSeal", "AWSKMSSeal", "GCPCKMSSeal", "AzureKeyVaultSeal", "PKCS11Seal", "SealEnvelope",
        "AccessTokens", "AWSClient", "FileAuditDevice", "SocketAuditDevice", "AWSSignature", "SnapshotStorageAPI",
        "LocalSnapshotStorage", "S3SnapshotStorage", "SyslogAuditDevice", "HTTPAuditDevice", "KVEngine",
        "CubbyholeEngine", "TransitEngine", "TOTPEngine", "DatabaseEngine", "SSHEngine", "AppRoleMethod",
        "CertMethod", "JWTMethod", "KubernetesMethod", "UserpassMethod", "UserLockout", "Kernel", "ClusterNode",
        "PKIEngine", "KubernetesEngine", "RabbitMQEngine", "Injector", "InjectorServer", "MemoryFiles", "LDAPMethod",
        "GitHubMethod", "AWSMethod", "GCPMethod", "AzureMethod", "ExternalSecrets", "ManifestCheck", "TokenMethod",
        "SystemEngine", "IdentityEngine", "HTTPServer", "Gateway", "ServerConfiguration", "Client", "AutoAuth",
        "Agent", "Commands", "ServiceRegistration", "InjectedWorkloads", "GCSSnapshotStorage", "AzureSnapshotStorage",
        "VaultData", "VaultMigration", "LDAPEngine", "AWSEngine", "Tracing",
      ], path: "Sources/coffer", swiftSettings: Shared.settings),

    // Measurements; Benchmarks/run builds and starts them.
    .executableTarget(
      name: "coffer-bench", dependencies: ["CSystem"], path: "Benchmarks/Load",
      swiftSettings: Shared.settings),

    // Tests, a target each; the first two are what tests of engines mount them with, and what runs closures on fibers.
    .target(
      name: "EngineFixture",
      dependencies: ["Primitives", "JSONText", "StorageAPI", "HTTPClientAPI", "EngineAPI", "MemoryStore"],
      path: "Tests/EngineFixture", swiftSettings: Shared.settings),
    .target(
      name: "SocketFixture", dependencies: ["Primitives"], path: "Tests/SocketFixture",
      swiftSettings: Shared.settings),
    .target(
      name: "GoFixture", dependencies: ["Primitives", "JSONText", "GoTemplate"],
      path: "Tests/GoFixture", exclude: ["recorded"], swiftSettings: Shared.settings),
    .target(
      name: "CertificateFixture", dependencies: ["Primitives"], path: "Tests/CertificateFixture",
      swiftSettings: Shared.settings),
    .target(
      name: "ACMEFixture", dependencies: ["Primitives", "JSONText", "Cryptography", "JOSE", "DNSClient"],
      path: "Tests/ACMEFixture", swiftSettings: Shared.settings),
    .target(
      name: "GnuPGFixture", dependencies: ["Primitives"], path: "Tests/GnuPGFixture", swiftSettings: Shared.settings),
    .target(
      name: "ArchiveFixture", dependencies: ["Primitives", "Archive"], path: "Tests/ArchiveFixture",
      swiftSettings: Shared.settings),
    .target(
      name: "FiberFixture", dependencies: ["Primitives", "CSystem"], path: "Tests/FiberFixture",
      swiftSettings: Shared.settings),
    .target(
      name: "HTTPServerFixture", dependencies: ["Primitives", "HTTPServer"], path: "Tests/HTTPServerFixture",
      swiftSettings: Shared.settings),
    tests("Primitives", ["CSystem", "CHeldLocks", "FiberFixture"]),
    tests("SecretMemory", []),
    tests("JSONText", ["Primitives"]),
    tests("HCL", ["Primitives", "JSONText"]),
    tests("Archive", ["Primitives", "ArchiveFixture"]),
    tests("Cryptography", ["Primitives", "SecretMemory"]),
    tests("OneTimePasswords", ["Primitives", "SecretMemory", "Cryptography"]),
    tests("YAML", ["Primitives", "JSONText"]),
    tests("QRCode", ["Primitives", "Archive"]),
    tests("JOSE", ["Primitives", "SecretMemory", "JSONText", "Cryptography"]),
    tests("IdentityTokens", ["Primitives", "JSONText", "Cryptography", "JOSE", "AccessPolicy"]),
    tests("SSHKeys", ["Primitives", "SecretMemory", "Cryptography"]),
    tests("OpenPGP", ["Primitives", "SecretMemory", "GnuPGFixture"]),
    tests("DNSClient", ["Primitives"]),
    tests(
      "ACME",
      [
        "Primitives", "SecretMemory", "JSONText", "Cryptography", "JOSE", "X509", "HTTPClientAPI", "DNSClient",
        "EngineFixture", "CertificateFixture", "ACMEFixture",
      ]),
    tests("ServerLogging", ["Primitives", "JSONText"]),
    tests("ServerMetrics", ["Primitives", "JSONText", "FiberFixture"]),
    tests(
      "Tracing",
      [
        "Primitives", "SecretMemory", "JSONText", "HTTPClient", "HTTPServer", "ServerLogging", "ServerMetrics",
        "HTTPServerFixture", "SocketFixture",
      ]),
    tests("Shamir", ["Primitives", "SecretMemory"]),
    tests("ShamirSeal", ["Primitives", "SecretMemory", "SealAPI"]),
    tests("StaticSeal", ["Primitives", "SecretMemory", "SealAPI"]),
    tests("AWSSignature", ["Primitives", "SecretMemory", "HTTPClientAPI"]),
    tests("AWSClient", ["Primitives", "SecretMemory", "AWSSignature", "HTTPClientAPI", "EngineFixture"]),
    tests("XMLText", ["Primitives"]),
    tests("GCSSnapshotStorage", ["Primitives", "AccessTokens", "HTTPClientAPI", "EngineFixture"]),
    tests(
      "AccessTokens",
      ["Primitives", "SecretMemory", "Cryptography", "JOSE", "JSONText", "HTTPClientAPI", "EngineFixture"]),
    tests("AzureSnapshotStorage", ["Primitives", "HTTPClientAPI", "EngineFixture"]),
    tests("LocalSnapshotStorage", ["Primitives", "JSONText", "SnapshotStorageAPI"]),
    tests(
      "S3SnapshotStorage",
      [
        "Primitives", "SecretMemory", "AWSSignature", "AWSClient", "SnapshotStorageAPI", "HTTPClientAPI",
        "EngineFixture",
      ]),
    tests("TransitSeal", ["Primitives", "SecretMemory", "JSONText", "SealAPI", "HTTPClientAPI", "EngineFixture"]),
    tests(
      "GCPCKMSSeal",
      [
        "Primitives", "SecretMemory", "JSONText", "SealAPI", "SealEnvelope", "AccessTokens", "HTTPClientAPI",
        "EngineFixture",
      ]
    ),
    tests(
      "AzureKeyVaultSeal",
      [
        "Primitives", "SecretMemory", "JSONText", "SealAPI", "SealEnvelope", "AccessTokens", "HTTPClientAPI",
        "EngineFixture",
      ]
    ),
    tests("PKCS11Seal", ["Primitives", "SecretMemory", "SealAPI"]),
    tests(
      "AWSKMSSeal",
      [
        "Primitives", "SecretMemory", "JSONText", "SealAPI", "AWSSignature", "AWSClient", "HTTPClientAPI",
        "EngineFixture",
      ]),
    tests(
      "VaultMigration",
      [
        "Primitives", "SecretMemory", "JSONText", "VaultData", "Kernel", "MemoryStore", "ShamirSeal", "KVEngine",
        "CubbyholeEngine", "TokenMethod", "SystemEngine", "IdentityEngine", "ServerLogging", "ServerMetrics",
        "AWSMethod", "AccessTokens", "EngineFixture", "GCPMethod",
      ]),
    tests("VaultData", ["Archive", "Cryptography", "JSONText", "Primitives", "SecretMemory", "Shamir"]),
    tests("Barrier", ["Primitives", "SecretMemory", "JSONText", "StorageAPI", "Cryptography", "EngineFixture"]),
    tests("AccessPolicy", ["Primitives", "JSONText", "HCL"]),
    tests("MemoryStore", ["Primitives", "StorageAPI"]),
    tests("RegularExpression", ["Primitives", "JSONText", "GoFixture"]),
    tests("GoTemplate", ["Primitives", "JSONText", "GoFixture"]),
    tests(
      "TemplateFunctions", ["Primitives", "SecretMemory", "Cryptography", "JSONText", "GoTemplate", "GoFixture"]),
    tests("Consensus", ["Primitives"]),
    tests("RaftStore", ["Primitives", "StorageAPI", "Consensus", "FiberFixture"]),
    tests("NameTemplates", ["Primitives"]),
    tests("Schedules", ["Primitives"]),
    tests("Identity", ["Primitives", "JSONText", "StorageAPI", "EngineAPI", "MemoryStore"]),
    tests(
      "Tokens",
      [
        "Primitives", "SecretMemory", "JSONText", "StorageAPI", "EngineAPI", "MemoryStore", "Cryptography",
        "ServerLogging",
      ]),
    tests("Leases", ["Primitives", "JSONText", "StorageAPI", "EngineAPI", "MemoryStore", "Tokens", "ServerMetrics"]),
    tests(
      "AuditTrail",
      [
        "Primitives", "SecretMemory", "JSONText", "AuditAPI", "Cryptography", "ServerLogging", "ServerMetrics",
        "FiberFixture",
      ]),
    tests("EngineAPI", ["Primitives", "EngineFixture"]),
    tests("KVEngine", ["Primitives", "JSONText", "StorageAPI", "EngineAPI", "EngineFixture"]),
    tests("TokenParameters", ["Primitives", "JSONText", "EngineAPI"]),
    tests(
      "UserpassMethod",
      ["Primitives", "JSONText", "StorageAPI", "EngineAPI", "EngineFixture", "SecretMemory", "Cryptography"]),
    tests("X509", ["Primitives", "SecretMemory", "Cryptography", "CertificateFixture"]),
    tests(
      "CertMethod",
      [
        "Primitives", "JSONText", "Cryptography", "X509", "HTTPClientAPI", "StorageAPI", "EngineAPI", "EngineFixture",
        "CertificateFixture",
      ]),
    tests("AppRoleMethod", ["Primitives", "JSONText", "StorageAPI", "EngineAPI", "EngineFixture"]),
    tests(
      "JWTMethod",
      [
        "Primitives", "SecretMemory", "JSONText", "Cryptography", "JOSE", "HTTPClientAPI", "EngineAPI", "EngineFixture",
        "TokenIssuers",
      ]),
    tests(
      "KubernetesMethod",
      [
        "Primitives", "SecretMemory", "JSONText", "Cryptography", "JOSE", "StorageAPI", "HTTPClientAPI", "EngineAPI",
        "EngineFixture", "KubernetesClient",
      ]),
    tests("ResourceDefinitions", ["Primitives", "JSONText", "KubernetesClient"]),
    // Need an API server: Tests/Kubernetes/client starts one.
    .testTarget(
      name: "KubernetesClusterTests",
      dependencies: [
        "Primitives", "SecretMemory", "JSONText", "HTTPClient", "KubernetesClient", "ResourceDefinitions",
      ], path: "Tests/Kubernetes/ClientTests", swiftSettings: Shared.settings),
    tests("KubernetesClient", ["Primitives", "SecretMemory", "JSONText", "HTTPClientAPI", "EngineFixture"]),
    tests("LDAPClient", ["Primitives", "SecretMemory", "SocketFixture"]),
    tests("SocketStream", ["Primitives", "SocketFixture"]),
    tests("MySQL", ["Primitives", "SecretMemory", "SocketFixture", "SocketStream"]),
    tests("Redis", ["Primitives", "SecretMemory", "SocketFixture"]),
    tests(
      "LDAPMethod",
      ["Primitives", "SecretMemory", "JSONText", "StorageAPI", "EngineAPI", "EngineFixture", "LDAPClient"]),
    tests(
      "ManagedAccounts",
      ["Primitives", "JSONText", "StorageAPI", "EngineAPI", "EngineFixture", "MemoryStore"]),
    tests("RabbitMQEngine", ["Primitives", "JSONText", "HTTPClientAPI", "EngineAPI", "EngineFixture"]),
    tests("AWSEngine", ["Primitives", "JSONText", "HTTPClientAPI", "EngineAPI", "EngineFixture"]),
    tests("KubernetesEngine", ["Primitives", "JSONText", "HTTPClientAPI", "EngineAPI", "EngineFixture"]),
    tests(
      "LDAPEngine",
      [
        "Primitives", "SecretMemory", "JSONText", "StorageAPI", "EngineAPI", "EngineFixture", "MemoryStore",
        "LDAPClient",
      ]),
    tests("GitHubMethod", ["Primitives", "JSONText", "HTTPClientAPI", "EngineAPI", "EngineFixture"]),
    tests(
      "GCPMethod",
      [
        "Primitives", "JSONText", "Cryptography", "JOSE", "HTTPClientAPI", "EngineAPI", "EngineFixture", "AccessTokens",
      ]),
    tests(
      "AzureMethod", ["Primitives", "JSONText", "Cryptography", "JOSE", "HTTPClientAPI", "EngineAPI", "EngineFixture"]),
    tests(
      "AWSMethod",
      [
        "Primitives", "SecretMemory", "JSONText", "HTTPClientAPI", "EngineAPI", "EngineFixture", "AWSSignature",
        "CertificateFixture", "Cryptography", "X509",
      ]),
    tests("UserLockout", ["Primitives", "JSONText"]),
    tests("Events", ["Primitives", "JSONText", "ServerMetrics"]),
    tests(
      "LoginMFA",
      ["Primitives", "SecretMemory", "JSONText", "OneTimePasswords", "StorageAPI", "EngineAPI", "MemoryStore"]),
    tests("CubbyholeEngine", ["Primitives", "JSONText", "StorageAPI", "EngineAPI"]),
    tests(
      "TransitEngine",
      ["Primitives", "SecretMemory", "JSONText", "Cryptography", "StorageAPI", "EngineAPI", "EngineFixture"]),
    tests(
      "TOTPEngine",
      ["Primitives", "JSONText", "StorageAPI", "EngineAPI", "EngineFixture", "MemoryStore", "OneTimePasswords"]),
    tests(
      "DatabaseEngine",
      [
        "Primitives", "SecretMemory", "JSONText", "Cryptography", "StorageAPI", "EngineAPI", "MemoryStore",
        "PostgreSQL", "MySQL", "Schedules",
      ]),
    tests(
      "PKIEngine",
      [
        "Primitives", "SecretMemory", "JSONText", "Cryptography", "X509", "StorageAPI", "MemoryStore", "EngineAPI",
        "EngineFixture", "ACME", "ACMEFixture", "DNSClient",
      ]),
    tests(
      "SSHEngine",
      [
        "Primitives", "SecretMemory", "JSONText", "Cryptography", "SSHKeys", "StorageAPI", "EngineAPI", "EngineFixture",
      ]),
    tests(
      "Kernel",
      [
        "Archive", "Primitives", "SecretMemory", "JSONText", "StorageAPI", "EngineAPI", "AuditAPI", "SealAPI",
        "SnapshotStorageAPI", "MemoryStore", "KVEngine", "CubbyholeEngine", "TokenMethod", "SystemEngine",
        "IdentityEngine", "ShamirSeal", "StaticSeal", "AccessPolicy", "Barrier", "Tokens", "UserLockout",
        "OneTimePasswords", "AuditTrail", "ServerLogging", "ServerMetrics", "Tracing", "HTTPClientAPI",
        "EngineFixture", "FiberFixture", "GnuPGFixture", "KubernetesMethod", "AppRoleMethod",
      ]),
    tests(
      "Gateway",
      [
        "Primitives", "SecretMemory", "JSONText", "EngineAPI", "HTTPServer", "Kernel", "MemoryStore", "KVEngine",
        "CubbyholeEngine", "TokenMethod", "SystemEngine", "IdentityEngine", "ShamirSeal", "ServerLogging",
        "ServerMetrics",
      ]),
    tests("WebInterface", ["Primitives", "Archive"]),
    tests("HTTPServer", ["Primitives", "CSystem"]),
    tests(
      "HTTPClient",
      ["Primitives", "SecretMemory", "HTTPClientAPI", "HTTPServer", "HTTPServerFixture", "FiberFixture"]),
    tests("ClusterTransport", Shared.primitives + ["Consensus", "HTTPClient", "HTTPServer"]),
    tests(
      "ClusterNode",
      Shared.codecs + [
        "ClusterTransport", "Consensus", "EngineAPI", "HTTPClientAPI", "HTTPServer", "Kernel", "RaftStore",
        "ServerLogging",
      ]),
    tests("ServiceRegistration", ["JSONText"]),
    tests("ServerConfiguration", ["HCL", "Primitives", "JSONText"]),
    .target(
      name: "ClusterFixture", dependencies: ["Primitives", "JSONText", "KubernetesClient", "Reconciliation"],
      path: "Tests/ClusterFixture", swiftSettings: Shared.settings),
    tests(
      "VaultSecrets",
      ["Primitives", "SecretMemory", "JSONText", "KubernetesClient", "Reconciliation", "ClusterFixture"]),
    tests("ManifestCheck", ["Primitives", "JSONText"]),
    tests(
      "InjectedWorkloads",
      [
        "Primitives", "SecretMemory", "JSONText", "KubernetesClient", "Reconciliation", "VaultSecrets",
        "ClusterFixture",
      ]),
    tests(
      "KubernetesOperator",
      [
        "Primitives", "SecretMemory", "JSONText", "YAML", "HTTPClientAPI", "KubernetesClient", "Reconciliation",
        "ServerMetrics", "ClusterFixture", "EngineFixture",
      ]),
    tests(
      "ExternalSecrets",
      ["Primitives", "SecretMemory", "JSONText", "KubernetesClient", "Reconciliation", "ClusterFixture"]),
    tests("Reconciliation", ["Primitives", "JSONText", "KubernetesClient"]),
    tests("AutoAuth", ["Primitives", "JSONText", "SecretMemory"]),
    tests(
      "Agent",
      [
        "Primitives", "SecretMemory", "JSONText", "AutoAuth", "Client", "Cryptography", "HTTPClientAPI",
        "HTTPServer", "ServerConfiguration", "ServerLogging", "EngineFixture",
      ]),
    tests("ConfigurationFiles", ["Primitives", "JSONText", "HCL", "Client", "HTTPClientAPI", "EngineFixture"]),
    tests("Client", ["Primitives", "JSONText", "SecretMemory", "HTTPClientAPI", "EngineFixture"]),
    tests(
      "Commands",
      [
        "Archive", "Primitives", "JSONText", "YAML", "HTTPClientAPI", "Client", "AuditChain", "AuditAPI",
        "Cryptography", "X509", "KubernetesClient", "SecretMemory", "ArchiveFixture",
      ]),
    // What commands know about the routes of all engines.
    .testTarget(
      name: "RouteTableTests",
      dependencies: ["coffer", "Commands", "EngineAPI", "EngineFixture", "Primitives", "StorageAPI"],
      path: "Tests/RouteTableTests", swiftSettings: Shared.settings),
    tests("FileAuditDevice", ["Primitives", "SecretMemory", "AuditAPI", "JSONText", "Archive", "AuditChain"]),
    tests("AuditChain", ["Primitives", "SecretMemory", "AuditAPI", "JSONText"]),
    tests("SocketAuditDevice", ["Primitives", "AuditAPI"]),
    tests("Injector", ["Primitives", "JSONText"]),
    tests(
      "InjectorServer",
      [
        "Primitives", "SecretMemory", "JSONText", "KubernetesClient", "Injector", "HTTPServer", "ServerLogging",
        "ClusterFixture",
      ]),
    tests("SyslogAuditDevice", ["Primitives", "AuditAPI"]),
    tests("HTTPAuditDevice", ["Primitives", "AuditAPI", "HTTPClient"]),
  ]
)
