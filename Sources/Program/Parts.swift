internal import AWSEngine
internal import AWSMethod
internal import AppRoleMethod
internal import AuditAPI
internal import AzureMethod
internal import CertMethod
internal import CubbyholeEngine
internal import DatabaseEngine
internal import EngineAPI
internal import FileAuditDevice
internal import GCPMethod
internal import GitHubMethod
internal import HTTPAuditDevice
internal import HTTPClientAPI
internal import IdentityEngine
internal import JWTMethod
internal import KVEngine
internal import KubernetesEngine
internal import KubernetesMethod
internal import LDAPEngine
internal import LDAPMethod
internal import PKIEngine
internal import Primitives
internal import RabbitMQEngine
internal import SSHEngine
internal import SocketAuditDevice
internal import SyslogAuditDevice
internal import SystemEngine
internal import TOTPEngine
internal import TokenMethod
internal import TransitEngine
internal import UserpassMethod

/// The engines, auth methods and audit devices of this program. To add one, add a line here and one in `Package.swift`.
enum Parts {
  static let engines: [EngineType] = [
    // Mounted on every node.
    SystemEngine.type,
    Cubbyhole.type,
    IdentityEngine.type,
    TokenMethod.type,

    // Secrets engines.
    AWSSecrets.type(AWSAddresses.mounts),
    Database.type,
    KV.type,
    KubernetesSecrets.type,
    LDAPSecrets.type,
    PKI.type,
    RabbitMQ.type,
    SSH.type,
    TOTP.type,
    Transit.type,

    // Auth methods.
    AWSLogins.type(AWSAddresses.mounts),
    AzureLogins.type { AzureAccess.tokenAuthority(environment: $0, tenantID: $1) },
    GCPLogins.type(GoogleAccess.logins),
    AppRole.type,
    JWT.type,
    JWT.oidcType,
    GitHub.type,
    Cert.type,
    Kubernetes.type,
    LDAP.type,
    Userpass.type,
  ]

  static func auditDevices(
    http: any HTTPClient, files: AuditFileSettings, ofDevices: StringMap<AuditFileSettings> = [:]
  ) -> [AuditDeviceType] {
    [
      FileAuditDevice.type(files: files, ofDevices: ofDevices),
      HTTPAuditDevice.type(http: http),
      SocketAuditDevice.type,
      SyslogAuditDevice.type,
    ]
  }
}
