internal import Primitives

/// VaultStaticSecret, VaultDynamicSecret, VaultPKISecret and SecretTransformation.
extension VaultSecretsDefinitions {
  static let staticSecret = Schema.resource(
    "Copies a secret of a KV engine to a Kubernetes Secret.",
    spec: .object(
      "",
      [
        "vaultAuthRef": authReference, "namespace": vaultNamespace,
        "mount": .text("The path of the KV engine.").required,
        "path": .text("The secret's path in the engine.").required,
        "type": .text("The engine's version.").required.oneOf("kv-v1", "kv-v2"),
        "version": .int("The secret's version; the latest if 0.").atLeast(0),
        "refreshAfter": duration("The longest time until a change is noticed."),
        "hmacSecretData": .flag(
          "Restores the Secret after changes by others. If it is false, no workload restarts, and the Secret follows "
            + "the server only with `refreshAfter`."
        ).default(true),
        "rolloutRestartTargets": restartTargets, "destination": destination.required, "syncConfig": syncConfig,
      ]),
    status: .object(
      "",
      [
        "lastGeneration": generation,
        "secretMAC": .text("A digest of the delivered data, which shows changes by others."),
        "vaultClientMeta": clientStatus, "conditions": conditions,
      ]))

  static let dynamicSecret = Schema.resource(
    "Requests credentials from Vault, keeps their lease, and writes them to a Kubernetes Secret.",
    spec: .object(
      "",
      [
        "vaultAuthRef": authReference, "namespace": vaultNamespace,
        "mount": .text("The path of the secrets engine.").required,
        "path": .text("The path in the engine, such as creds/web.").required,
        "requestHTTPMethod": .text("PUT if there are params, otherwise GET.").oneOf("GET", "POST", "PUT"),
        "params": .map(.text(), "Fields of the request."),
        "renewalPercent": .int("The part of the lease after which it is renewed.").atLeast(0).atMost(90).default(67),
        "revoke": .flag("Revokes a replaced lease when the rollout of its restart targets has finished."),
        "allowStaticCreds": .flag("Changes nothing: the operator recognises static roles."),
        "refreshAfter": duration("The longest time between two looks at the credentials."),
        "rolloutRestartTargets": restartTargets, "destination": destination.required, "syncConfig": syncConfig,
      ]),
    status: .object(
      "",
      [
        "lastRenewalTime": .int("When the lease was last renewed, in seconds since 1970.").int64,
        "lastGeneration": generation, "lastRuntimePodUID": .text("Only the Vault Secrets Operator uses it."),
        "secretMAC": .text("A digest of the delivered data, which shows changes by others."),
        "vaultClientMeta": clientStatus, "conditions": conditions,
        "secretLease": .object(
          "The lease of the credentials.",
          [
            "id": .text("The ID of the lease."), "duration": .int("Its duration in seconds."),
            "renewable": .flag("Whether it can be renewed."),
            "requestID": .text("The ID of the request that created it."),
          ]),
        "staticCredsMetaData": .object(
          "The rotation of a static role.",
          [
            "lastVaultRotation": .int("When the server last rotated it, in seconds since 1970.").int64,
            "rotationPeriod": .int("The seconds between rotations.").int64,
            "rotationSchedule": .text("The times of rotations, in cron notation."),
            "ttl": .int("The seconds until the next rotation.").int64,
          ]),
      ]))

  static let pkiSecret = Schema.resource(
    """
    Requests a certificate from Vault, renews it, and writes it to a Kubernetes Secret. The Secret has \
    `ca_chain` as PEM. With the type `kubernetes.io/tls`, it also gets `tls.key`, and `tls.crt` with the chain, \
    unless a template makes them. It gets `ca.crt` only if there is no chain, or if it has that key already.
    """,
    spec: .object(
      "",
      [
        "vaultAuthRef": authReference, "namespace": vaultNamespace,
        "mount": .text("The path of the PKI engine.").required,
        "role": .text("The engine's role.").required,
        "revoke": .flag(
          "Revokes a replaced certificate when the rollout of its restart targets has finished, or at once if it has "
            + "none. The last certificate is revoked when this resource is deleted."),
        "clear": .flag("Empties the Secret when this resource is deleted."),
        "expiryOffset": duration("How long before its end the certificate is renewed."),
        "issuerRef": .text("The issuer's name or ID."),
        "commonName": .text("The common name of the certificate."),
        "altNames": .texts("Further DNS names and email addresses."),
        "ipSans": .texts("IP addresses as alternative names."), "uriSans": .texts("URIs as alternative names."),
        "otherSans": .texts("Other alternative names, as OID;UTF8:VALUE."),
        "userIDs": .texts("User IDs for the subject."),
        "ttl": .text("How long the certificate is valid.").pattern(#"^([0-9]+(\.[0-9]+)?(s|m|h|d))$"#),
        "format": .text("The encoding: pem, der or pem_bundle."),
        "privateKeyFormat": .text("The encoding of the key, such as pkcs8."),
        "notAfter": .text("When the certificate ends, instead of ttl."),
        "excludeCNFromSans": .flag("Leaves the common name out of the alternative names."),
        "rolloutRestartTargets": restartTargets, "destination": destination.required,
      ]),
    status: .object(
      "",
      [
        "serialNumber": .text("The serial number of the certificate."),
        "expiration": .int("When it ends, in seconds since 1970.").int64, "lastGeneration": generation,
        "lastRotation": .int("When it was issued, in seconds since 1970.").int64,
        "secretMAC": .text("A digest of the delivered data, which shows changes by others."),
        "valid": .flag("Whether the resource is valid."), "error": .text("Why it is not valid."),
        "vaultClientMeta": clientStatus, "conditions": conditions,
      ]))

  static let transformation = Schema.resource(
    "Templates and filters that several resources share.",
    spec: .object(
      "",
      [
        "templates": .map(template, "Templates by key of the Secret."),
        "sourceTemplates": .list(
          .object(
            "", ["name": .text("The name by which others include it."), "text": .text("A Go template.").required]),
          "Templates that the others can include."),
        "includes": .texts("Regular expressions for the keys to keep."),
        "excludes": .texts("Regular expressions for the keys to leave out."),
      ]),
    status: .object(
      "",
      [
        "valid": .flag("Whether the resource is valid."), "error": .text("Why it is not valid."),
        "conditions": conditions,
      ]))

  private static let generation = Schema.int("The generation that was last synced.").int64
  private static let syncConfig = Schema.object(
    "When to read the secret.",
    ["instantUpdates": .flag("Changes nothing: the operator always follows the events of a Coffer server.")])
}
