internal import Primitives

/// VaultConnection, VaultAuth and VaultAuthGlobal.
extension VaultSecretsDefinitions {
  static let connection = Schema.resource(
    "A Vault server.",
    spec: .object(
      "",
      [
        "address": .text("The server's URL.").required,
        "headers": .map(.text(), "Headers for each request."),
        "tlsServerName": .text("The name to verify in the server's certificate."),
        "caCertSecretRef": .text("A Secret in the same namespace with the authority's certificate as ca.crt."),
        "caCertPath": .text("A file in the operator's pod with the authority's certificate."),
        "skipTLSVerify": .flag("Accepts any certificate.").required.default(false),
        "timeout": duration("How long a request may take: 15 seconds by default, and at most 60."),
      ]), status: .object("", ["valid": .flag("Whether the resource is valid."), "conditions": conditions]))

  static let auth = Schema.resource(
    "How to log in to Vault.",
    spec: .object(
      "",
      [
        "vaultConnectionRef": .text(
          """
          The VaultConnection, as NAME or NAMESPACE/NAME. By default, the one named default in the operator's \
          namespace, or else the operator's `-default-address`.
          """),
        "vaultAuthGlobalRef": globalReference,
        "namespace": vaultNamespace,
        "allowedNamespaces": allowedNamespaces,
        "method": method("The auth method."),
        "mount": .text("The path of the auth method."),
        "params": .map(.text(), "Has no effect."),
        "headers": .map(.text(), "Headers for the login request."),
        "kubernetes": kubernetes, "jwt": jwt, "appRole": appRole, "aws": aws, "gcp": gcp,
        "storageEncryption": .object(
          """
          Coffer's operator cannot encrypt logins, so with this field it does not store them. In the operator's \
          namespace, it then stores none at all. A restart replaces the leases of such logins.
          """,
          ["mount": .text("The path of a transit engine.").required, "keyName": .text("The name of its key.").required]),
      ]),
    status: .object(
      "",
      [
        "valid": .flag("Whether the resource is valid."), "error": .text("Why it is not valid."),
        "specHash": .text("Only the Vault Secrets Operator uses it."), "conditions": conditions,
      ]))

  static let authGlobal = Schema.resource(
    "Settings that several VaultAuths share.",
    spec: .object(
      "",
      [
        "allowedNamespaces": allowedNamespaces,
        "vaultConnectionRef": .text("The VaultConnection for VaultAuths that name none."),
        "defaultVaultNamespace": .text("The namespace in Vault, where nothing else is set."),
        "defaultAuthMethod": method("The auth method for VaultAuths that name none."),
        "defaultMount": .text("The path of the auth method, where nothing else is set."),
        "params": .map(.text(), "Has no effect."), "headers": .map(.text(), "Headers for the login request."),
        "kubernetes": global(kubernetes), "jwt": global(jwt), "appRole": global(appRole), "aws": global(aws),
        "gcp": global(gcp),
      ]),
    status: .object(
      "",
      [
        "valid": .flag("Whether the resource is valid."), "error": .text("Why it is not valid."),
        "conditions": conditions,
      ]))

  private static func method(_ description: String) -> Schema {
    .text(description).oneOf("kubernetes", "jwt", "appRole", "aws", "gcp")
  }

  private static let allowedNamespaces = Schema.texts(
    "The Kubernetes namespaces that may refer to it; * for all. If empty: its own.")

  private static let globalReference = Schema.object(
    "The VaultAuthGlobal that completes these settings.",
    [
      "name": .text("Its name.").pattern("^([a-z0-9.-]{1,253})$"),
      "namespace": .text("Its namespace; that of this resource if empty.").pattern("^([a-z0-9-]{1,63})$"),
      "allowDefault": .flag("Uses the one called default if no name is set."),
      "mergeStrategy": .object(
        "How maps of both are combined.",
        [
          "headers": mergeStrategy.described("none: the VaultAuth's own. union: all. replace: the first that are set."),
          "params": mergeStrategy.described("Has no effect."),
        ]),
    ])
  private static let mergeStrategy = Schema.text().oneOf("union", "replace", "none")

  private static let serviceAccount = Schema.text("The ServiceAccount that logs in.")
  private static let audiences = Schema.texts("The audiences of its token.")
  private static let expiration = Schema.int("How long its token lives.").atLeast(600).default(600)

  private static let kubernetes = Schema.object(
    "For the method kubernetes.",
    [
      "role": .text("The role of the auth method."), "serviceAccount": serviceAccount, "audiences": audiences,
      "tokenExpirationSeconds": expiration,
    ])
  private static let jwt = Schema.object(
    "For the method jwt.",
    [
      "role": .text("The role of the auth method."), "secretRef": .text("A Secret with the token as jwt."),
      "serviceAccount": serviceAccount,
      "audiences": audiences, "tokenExpirationSeconds": expiration,
    ])
  private static let appRole = Schema.object(
    "For the method appRole.",
    [
      "roleId": .text("The role ID."), "secretRef": .text("A Secret with the secret ID as id."),
      "secretIDPath": .text("Not supported: use secretRef."),
    ])
  private static let aws = Schema.object(
    "For the method aws, which Coffer's operator refuses.",
    [
      "role": .text("The role of the auth method."), "region": .text("The region of AWS."),
      "headerValue": .text("The value of X-Vault-AWS-IAM-Server-ID."),
      "sessionName": .text("The name of the session with STS."), "stsEndpoint": .text("The URL of STS."),
      "iamEndpoint": .text("The URL of IAM."), "secretRef": .text("A Secret with access_key_id and secret_access_key."),
      "irsaServiceAccount": .text("A ServiceAccount with a role of IAM."),
    ])
  private static let gcp = Schema.object(
    "For the method gcp, which Coffer's operator refuses.",
    [
      "role": .text("The role of the auth method."),
      "workloadIdentityServiceAccount": .text("A ServiceAccount with workload identity."),
      "region": .text("The location of the cluster."), "clusterName": .text("The name of the cluster."),
      "projectID": .text("The project of the cluster."),
    ])

  private static func global(_ method: Schema) -> Schema {
    method.adding([
      "namespace": vaultNamespace, "mount": .text("The path of this auth method."),
      "params": .map(.text(), "Has no effect."), "headers": .map(.text(), "Headers for logins with this method."),
    ])
  }
}
