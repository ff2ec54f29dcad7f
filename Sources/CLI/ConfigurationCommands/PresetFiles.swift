internal import ConfigurationAsCode
internal import Primitives

/// The files of the Helm chart's preset. The command line has no chart to read them from, so a test compares the two.
enum PresetFiles {
  static let secret: String = """
    mount "secret" { type = "kv-v2" }

    app_defaults { kv_mount = "secret" }
    secret_versions {
      mount = "secret"
      path  = "coffer/versions"
    }
    """

  static let kubernetes: String = """
    auth_method "kubernetes" { type = "kubernetes" }
    kubernetes_config "kubernetes" {
      kubernetes_host = "https://kubernetes.default.svc"
    }
    """

  /// These depend on the name and the namespace of the release, which the values do not tell. A wrong guess would lock
  /// the administrators out, so they are only outlines.
  static let administrators: String = """
    policy "coffer-admin" { policy = "# As the chart declares it." }
    kubernetes_role "kubernetes" "coffer-admin" { token_policies = ["coffer-admin"] }
    kubernetes_role "kubernetes" "coffer-configuration" { token_policies = ["coffer-admin"] }
    """
  static let snapshots: String = #"snapshot_schedule "preset" {}"#

  static func all(hasSnapshots: Bool) -> [SourceFile] {
    [
      SourceFile(path: "preset-secret.hcl", text: secret), SourceFile(path: "preset-kubernetes.hcl", text: kubernetes),
      SourceFile(path: "preset-administrators.hcl", text: administrators, isOutline: true),
    ] + (hasSnapshots ? [SourceFile(path: "preset-snapshots.hcl", text: snapshots, isOutline: true)] : [])
  }
}
