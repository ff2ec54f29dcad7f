internal import Primitives

/// SecretStore and ClusterSecretStore.
extension ExternalSecretsDefinitions {
  static func store(isCluster: Bool, _ version: Version) -> Schema {
    var spec = Schema.object(
      "",
      [
        "controller": .text("The class of the operator that serves this store."),
        // Definitions for other providers stay valid, because another operator may serve them.
        "provider": Schema.object("The server; exactly one.", ["vault": vault]).members(1...1).keepingOthers.required,
        "retrySettings": retrySettings,
        "refreshInterval": version == .v1
          ? .intOrText("How often to check the store: seconds, or a duration.")
          : .int("How often to check the store, in seconds."),
      ])
    let conditions = Schema.list(
      .object(
        "",
        [
          "namespaceSelector": labelSelector.described("Selects namespaces by their labels."),
          "namespaces": .list(namespaceName, "Names of namespaces."),
          "namespaceRegexes": .texts("Regular expressions for names of namespaces."),
        ]),
      """
      The namespaces that may use a ClusterSecretStore. One entry has to match; without entries, all may. In a \
      SecretStore, they must admit its own namespace.
      """)
    spec = spec.adding(["conditions": conditions])
    return .resource(
      isCluster ? "A server with secrets, for all namespaces." : "A server with secrets, for one namespace.",
      spec: spec,
      status: .object(
        "", ["capabilities": .text("What the store can do, such as ReadWrite."), "conditions": Self.conditions]))
  }

  static let vault = Schema.object(
    "A Vault server.",
    [
      "server": .text("The server's URL.").required,
      "path": .text("The path of the KV engine."),
      "version": .text("The engine's version.").oneOf("v1", "v2").default("v2"),
      "namespace": .text("The namespace in Vault."),
      "caBundle": .base64("PEM certificates of the server's authority, in base64."),
      "caProvider": .object(
        "An object with the certificates of the server's authority.",
        [
          "type": .text("The kind of the object.").oneOf("Secret", "ConfigMap").required,
          "name": objectName.described("Its name.").required,
          "key": secretKey.described("The key with the certificates."),
          "namespace": namespaceName.described("Its namespace, for a ClusterSecretStore."),
        ]),
      "tls": .object(
        "The client's certificate.",
        [
          "certSecretRef": secretReference("The certificate in PEM."),
          "keySecretRef": secretReference("Its private key in PEM."),
        ]),
      "headers": .map(.text(), "Headers for each request."),
      "readYourWrites": .flag("Only counts together with forwardInconsistent."),
      "forwardInconsistent": .flag("With readYourWrites, asks a standby of Vault to forward requests."),
      "checkAndSet": .object(
        "Check-and-set for pushed secrets.",
        ["required": .flag("Refuses pushes to KV version 1. Those to version 2 always use check-and-set.")]),
      "auth": auth,
    ])

  private static let auth = Schema.object(
    "How to log in.",
    [
      "namespace": .text("The namespace in Vault, if it is another one."),
      "tokenSecretRef": secretReference("A token."),
      "appRole": .object(
        "Logs in with an AppRole.",
        [
          "path": .text("The path of the auth method.").required.default("approle"), "roleId": .text("The role ID."),
          "roleRef": secretReference("The role ID, from a Secret."),
          "secretRef": secretReference("The secret ID.").required,
        ]),
      "kubernetes": .object(
        "Logs in with the token of a ServiceAccount.",
        [
          "mountPath": .text("The path of the auth method.").required.default("kubernetes"),
          "role": .text("The role of the auth method.").required,
          "serviceAccountRef": serviceAccount, "secretRef": secretReference("The token, from a Secret."),
        ]),
      "ldap": account("ldap"), "userPass": account("userpass"),
      "jwt": .object(
        "Logs in with a JWT.",
        [
          "path": .text("The path of the auth method.").required.default("jwt"),
          "role": .text("The role of the auth method."), "secretRef": secretReference("The JWT, from a Secret."),
          "kubernetesServiceAccountToken": .object(
            "The token of a ServiceAccount as the JWT.",
            [
              "serviceAccountRef": serviceAccount.required, "audiences": .texts("Further audiences of the token."),
              "expirationSeconds": .int("How long the token lives; at least 600.").int64,
            ]),
        ]),
      "cert": .object(
        "Logs in with a client certificate.",
        [
          "path": .text("The path of the auth method.").default("cert"),
          "vaultRole": .text("The role of the auth method."), "clientCert": secretReference("The certificate in PEM."),
          "secretRef": secretReference("Its private key in PEM."),
        ]),
      "iam": .object(
        "For logins with AWS IAM, which Coffer's operator refuses.",
        [
          "path": .text("The path of the auth method."), "region": .text("The region of AWS."),
          "role": .text("A role of IAM to assume."), "vaultRole": .text("The role of the auth method.").required,
          "externalID": .text("The external ID for the role of IAM."),
          "vaultAwsIamServerID": .text("The value of X-Vault-AWS-IAM-Server-ID."),
          "secretRef": .object(
            "Credentials of AWS.",
            [
              "accessKeyIDSecretRef": secretReference("The ID of the access key."),
              "secretAccessKeySecretRef": secretReference("The secret access key."),
              "sessionTokenSecretRef": secretReference("The session token."),
            ]),
          "jwt": .object("A ServiceAccount with a role of IAM.", ["serviceAccountRef": serviceAccount]),
        ]),
      "gcp": .object(
        "For logins with Google Cloud, which Coffer's operator refuses.",
        [
          "path": .text("The path of the auth method.").default("gcp"),
          "role": .text("The role of the auth method.").required, "projectID": .text("The project in Google Cloud."),
          "location": .text("The location of the cluster."),
          "secretRef": .object(
            "Credentials of Google Cloud.",
            ["secretAccessKeySecretRef": secretReference("The key of a service account.")]),
          "workloadIdentity": .anyObject("Settings for workload identity."), "serviceAccountRef": serviceAccount,
        ]),
    ])

  private static func account(_ path: String) -> Schema {
    .object(
      "Logs in with a password, at the auth method \(path).",
      [
        "path": .text("The path of the auth method.").required.default(.string(path)),
        "username": .text("The user who logs in.").required, "secretRef": secretReference("The password."),
      ])
  }
}
