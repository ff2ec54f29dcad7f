internal import Primitives

/// VaultConnection, VaultAuth and VaultAuthGlobal.
extension VaultSecretsDefinitions {
  static let connection = Schema.resource(
    "A Vault server.",
    spec: .object(
      "",
      [
        "address": .text("The server's URL.").required,
        "headers": .map(.text(), "Fields for each request."),
        "tlsServerName": .text("The name to verify in the server's certificate."),
        "caCertSecretRef": .text("A Secret in the same namespace with the authority's certificate as ca.crt."),
        "caCertPath": .text("A file in the operator's pod with the authority's certificate."),
        "skipTLSVerify": .flag("Accepts any certificate.").required.standard(false),
        "timeout": duration("How long a request may take."),
      ]), status: .object("", ["valid": .flag(), "conditions": conditions]))

  static let auth = Schema.resource(
    "How to log in to Vault.",
    spec: .object(
      "",
      [
        "vaultConnectionRef": .text("The VaultConnection, as NAME or NAMESPACE/NAME."),
        "vaultAuthGlobalRef": globalReference,
        "namespace": vaultNamespace,
        "allowedNamespaces": allowedNamespaces,
        "method": method("The auth method."),
        "mount": .text("The path of the auth method."),
        "params": .map(.text(), "More fields for the login."),
        "headers": .map(.text(), "Fields for the login request."),
        "kubernetes": kubernetes, "jwt": jwt, "appRole": appRole, "aws": aws, "gcp": gcp,
        "storageEncryption": .object(
          "Encrypts stored logins with a key in Vault.", ["mount": .text().required, "keyName": .text().required]),
      ]),
    status: .object(
      "", ["valid": .flag(), "error": .text(), "specHash": .text(), "conditions": conditions]))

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
        "params": .map(), "headers": .map(),
        "kubernetes": global(kubernetes), "jwt": global(jwt), "appRole": global(appRole), "aws": global(aws),
        "gcp": global(gcp),
      ]), status: .object("", ["valid": .flag(), "error": .text(), "conditions": conditions]))

  private static func method(_ description: String) -> Schema {
    .text(description).oneOf("kubernetes", "jwt", "appRole", "aws", "gcp")
  }

  private static let allowedNamespaces = Schema.texts(
    "The Kubernetes namespaces that may refer to it; * for all. If empty: its own.")

  private static let globalReference = Schema.object(
    "The VaultAuthGlobal that completes these settings.",
    [
      "name": .text().pattern("^([a-z0-9.-]{1,253})$"),
      "namespace": .text().pattern("^([a-z0-9-]{1,63})$"),
      "allowDefault": .flag("Uses the one called default if no name is set."),
      "mergeStrategy": .object(
        "How maps of both are combined.", ["headers": mergeStrategy, "params": mergeStrategy]),
    ])
  private static let mergeStrategy = Schema.text().oneOf("union", "replace", "none")

  private static let serviceAccount = Schema.text("The ServiceAccount that logs in.")
  private static let audiences = Schema.texts("The audiences of its token.")
  private static let expiration = Schema.int("How long its token lives.").atLeast(600).standard(600)

  private static let kubernetes = Schema.object(
    "For the method kubernetes.",
    [
      "role": .text(), "serviceAccount": serviceAccount, "audiences": audiences, "tokenExpirationSeconds": expiration,
    ])
  private static let jwt = Schema.object(
    "For the method jwt.",
    [
      "role": .text(), "secretRef": .text("A Secret with the token as jwt."), "serviceAccount": serviceAccount,
      "audiences": audiences, "tokenExpirationSeconds": expiration,
    ])
  private static let appRole = Schema.object(
    "For the method appRole.",
    [
      "roleId": .text(), "secretRef": .text("A Secret with the secret ID as id."),
      "secretIDPath": .text("A file in the operator's pod with the secret ID."),
    ])
  private static let aws = Schema.object(
    "For the method aws.",
    [
      "role": .text(), "region": .text(), "headerValue": .text(), "sessionName": .text(), "stsEndpoint": .text(),
      "iamEndpoint": .text(), "secretRef": .text("A Secret with access_key_id and secret_access_key."),
      "irsaServiceAccount": .text("A ServiceAccount with a role of IAM."),
    ])
  private static let gcp = Schema.object(
    "For the method gcp.",
    [
      "role": .text(), "workloadIdentityServiceAccount": .text(), "region": .text(), "clusterName": .text(),
      "projectID": .text(),
    ])

  private static func global(_ method: Schema) -> Schema {
    method.adding(["namespace": vaultNamespace, "mount": .text(), "params": .map(), "headers": .map()])
  }
}
