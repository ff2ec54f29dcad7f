internal import HCL
internal import Primitives

/// The stanza `disaster_recovery`, which tells an empty server where to look for an earlier cluster and its snapshots.
package struct DisasterRecoveryConfiguration: Sendable, Equatable {
  /// The `s3://` URL of the folder with the snapshots to restore. Empty if none is configured.
  package var snapshots: String
  package var region: String
  package var endpoint: String
  package var credentialsSecret: String
  package var recordNamespace: String
  package var volumeClaims: String
  package var beginAnew: String
  package var confirmRestore: String
}

/// The stanza `managed_certificate`, with which a pod issues and renews the TLS certificate of its own listeners.
package struct ManagedCertificateConfiguration: Sendable, Equatable {
  package var folder: String
  package var authoritySecret: String
  package var names: [String]
}

/// Reads the stanzas `disaster_recovery` and `managed_certificate`, which work only in a Kubernetes pod.
enum PodStanzas {
  static func disasterRecovery(
    _ stanzas: [Stanza], _ initialization: InitializationConfiguration?
  ) throws(ConfigurationError) -> DisasterRecoveryConfiguration? {
    guard let stanza = try single(stanzas, recoveryKeys) else { return nil }
    guard case .kubernetes? = initialization?.permission else {
      throw stanza.error("needs a stanza \"initialize\" with permission \"kubernetes\"")
    }
    func text(_ key: String) throws(ConfigurationError) -> String { try stanza.string(key) ?? "" }
    let snapshots = try text("snapshots")
    guard snapshots.isEmpty || snapshots.hasPrefix("s3://") else {
      throw stanza.error("\"snapshots\" must have the form s3://BUCKET/FOLDER/", at: "snapshots")
    }
    return DisasterRecoveryConfiguration(
      snapshots: snapshots, region: try text("s3_region"), endpoint: try text("s3_endpoint"),
      credentialsSecret: try text("s3_secret"), recordNamespace: try text("record_namespace"),
      volumeClaims: try text("volume_claims"), beginAnew: try text("begin_anew"),
      confirmRestore: try text("confirm_restore"))
  }

  static func managedCertificate(_ stanzas: [Stanza]) throws(ConfigurationError) -> ManagedCertificateConfiguration? {
    guard let stanza = try single(stanzas, certificateKeys) else { return nil }
    return ManagedCertificateConfiguration(
      folder: try InitializationReader.required("folder", stanza),
      authoritySecret: try InitializationReader.required("authority_secret", stanza),
      names: try stanza.strings("names") ?? [])
  }

  private static func single(_ stanzas: [Stanza], _ keys: StringMap<KeySupport>) throws(ConfigurationError) -> Stanza? {
    if stanzas.count > 1 { throw stanzas[1].error("there can be only one such stanza") }
    if let stanza = stanzas.first { try InitializationReader.refuseUnknownKeys(stanza, keys) }
    return stanzas.first
  }

  static let recoveryKeys: StringMap<KeySupport> = keySupport(
    used: [
      "snapshots":
        "A folder such as `s3://backups/coffer/`. If it has snapshots, the empty cluster restores the newest.",
      "s3_region": "The region of that bucket.",
      "s3_endpoint": "The URL of the service with that bucket, if it is not AWS.",
      "s3_secret":
        "A Secret with `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`. Default: the credentials of the pod.",
      "record_namespace": "Another namespace, where a ConfigMap records the cluster. It outlives the server's own.",
      "volume_claims": """
      The data volumes' claims without their number, such as `data-coffer-`. Needs to list volumes. If the server may \
      also list claims and get StatefulSets, it finds the claims that an installation of another name has left.
      """,
      "begin_anew":
        "The code that a waiting server shows. It begins an empty cluster in spite of an earlier one, once.",
      "confirm_restore":
        "The code that a server shows after it has seen the earlier cluster alive. It restores when that has stopped.",
    ])
  static let certificateKeys: StringMap<KeySupport> = keySupport(
    used: [
      "folder": "Where the server writes `tls.crt`, `tls.key` and `ca.crt` for its listeners. Required.",
      "authority_secret": "The Secret that gets `ca.crt` for clients. The key is in `NAME-key`. Required.",
      "names": "Host names in the certificate, beside `localhost`, `127.0.0.1` and the `POD_IP` variable.",
    ])
}
