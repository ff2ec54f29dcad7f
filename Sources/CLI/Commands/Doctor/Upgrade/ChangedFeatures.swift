internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Finds the features in use that have an upgrade step in the changelog, although nothing is wrong with their settings.
struct ChangedFeatures {
  let client: APIClient

  private static let olderReleases: [String] = ["0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0"]

  func ofServer() -> [DoctorFinding] {
    releases()
      + client.name(
        in: "sys/storage/raft/snapshot-auto/config", as: .warning, "snapshots",
        "these schedules delete the versions of their files below recent/",
        advice:
          "if the bucket is versioned, allow s3:DeleteObjectVersion there, and expire the noncurrent versions once"
      ) { $0["follow_changes"] == true && $0["storage_type"] == "aws-s3" }
  }

  func ofNamespace() -> [DoctorFinding] {
    owners() + tokenRoles()
      + client.examine("mounts", "sys/internal/ui/mounts") { tables in
        [("secret", ""), ("auth", "auth/")].flatMap { table, prefix in
          (tables[table]?.objectValue?.members ?? []).flatMap { mount in
            let path = prefix + mount.name
            return findings(in: Invocation.trimmed(path), mount.value).map { $0.about(mount: path) }
          }
        }
      }
  }

  private func releases() -> [DoctorFinding] {
    client.examineNames("version", in: "sys/version-history") { versions in
      let older = Self.olderReleases.filter { release in versions.contains { $0.hasSuffix("+coffer." + release) } }
      if older.isEmpty { return [] }
      return [
        DoctorFinding(
          .warning, "version", "releases before 0.6.0 have written this data: " + older.joined(separator: ", "),
          advice: "follow \"From a release before 0.6.0\" on the manual's page Upgrade, unless you already have")
      ]
    }
  }

  private func owners() -> [DoctorFinding] {
    client.examineNames("files", in: "sys/config/owners") { names in
      let text = "config apply deletes the policies and login roles that you remove from the files of these owners: "
      return [
        DoctorFinding(
          .warning, "files", PlainText.oneLine(text + names.joined(separator: ", ")),
          advice: "give each set of files its own owner. Unless you use the chart's preset, generate its policy again: "
            + "coffer config apply -owner=NAME -output-policy")
      ]
    }
  }

  private func tokenRoles() -> [DoctorFinding] {
    let folder = "auth/token/roles"
    return client.name(
      in: folder, as: .warning, "token roles",
      "a new token of these roles does not get the other policies of its creator's entity and groups",
      advice: "add those that it needs to allowed_policies"
    ) { RightsChecks.names("allowed_policies", in: $0) }
      + client.name(
        in: folder, as: .warning, "token roles", "a new token of these roles never gets the policy default",
        advice: "give it another policy to look up or renew itself, or set token_no_default_policy=false"
      ) { $0["token_no_default_policy"] == true }
  }

  private func findings(in mount: String, _ entry: JSONValue) -> [DoctorFinding] {
    if RunningPlugin(mount: entry) != nil {
      return [
        DoctorFinding(
          .warning, mount, "a step-down waits for the calls to this plugin, whose settings were not checked",
          advice: "allow operator step-down 90 seconds. To see the lines that it prints without a level, "
            + "set log_level = \"debug\"")
      ]
    }
    return switch entry["type"]?.stringValue {
    case "pki": VerbatimRoles(client: client).findings(in: mount)
    case "database": databases(in: mount)
    case "kv" where entry["options"]?["version"] == "2": straySecrets(in: mount)
    default: []
    }
  }

  private func databases(in mount: String) -> [DoctorFinding] {
    func database(in statements: JSONValue?) -> String {
      let name = (try? JSONParser.parse(statements?.arrayValue?.first?.stringValue ?? ""))?["db"]?.stringValue ?? ""
      return name.isEmpty ? "admin" : name
    }
    return client.name(
      in: mount + "/config", as: .warning, mount, "these connections run ACL SAVE after each rotation and revocation",
      advice: "give the server a writable aclfile, grant +acl|save, and run ACL SAVE once"
    ) { ["redis-database-plugin", "valkey-database-plugin"].contains($0["plugin_name"]?.stringValue) }
      + client.name(
        in: mount + "/roles", as: .warning, mount, "the MongoDB users of these roles were never revoked",
        advice: "in the role's db, drop the users v-… whose leases have ended"
      ) { database(in: $0["creation_statements"]) != database(in: $0["revocation_statements"]) }
  }

  private func straySecrets(in mount: String) -> [DoctorFinding] {
    ["data", "metadata"].flatMap { folder in
      client.examineNames(mount, in: "\(mount)/metadata/\(folder)") { names in
        let text = "these secrets are in a folder named \(folder), where applications may never have found them: "
        return [
          DoctorFinding(
            .warning, mount, PlainText.oneLine(text + names.listed()),
            advice: "move them, and remove \(folder)/ from the paths of kv commands and imports")
        ]
      }
    }
  }
}
