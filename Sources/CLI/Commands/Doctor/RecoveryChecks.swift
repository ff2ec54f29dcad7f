internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// The doctor's checks for disaster recovery: whether a copy of the seal key was verified, and whether a restore has
/// left database users without a lease.
struct RecoveryChecks {
  let client: APIClient

  func sealKey() -> [DoctorFinding] {
    let path = "sys/verify-seal/key-copy"
    let copy: JSONObject
    do throws(APIError) { copy = try client.read(path)?.data ?? [:] } catch {
      return [DoctorFinding(unread: path, for: "seal key", error)]
    }
    guard copy["needed"] == true else { return [] }
    if let time = copy["verified"]?.stringValue {
      return [DoctorFinding(.ok, "seal key", "a copy was verified at \(time)")]
    }
    return [
      DoctorFinding(
        .warning, "seal key", "nobody has shown a copy of it, and without one no snapshot can be opened",
        advice: "save it outside of the cluster, and check that copy: coffer operator verify-seal-key FILE")
    ]
  }

  /// Finds database users that have no lease. Several mounts can use one database, so a user is reported only if none
  /// of the mounts has a lease for it.
  func databaseUsers(in mounts: [String]) -> [DoctorFinding] {
    var findings: [DoctorFinding] = []
    var leased: StringSet = []
    var candidates: [(mount: String, connection: String, users: [String])] = []
    for mount in mounts {
      let connections: [JSONValue]
      do throws(APIError) { connections = try client.list(mount + "config")?.data?["keys"]?.arrayValue ?? [] } catch {
        findings.append(DoctorFinding(unread: mount + "config", for: mount, error).about(mount: mount))
        continue
      }
      for connection in connections.compactMap(\.stringValue) {
        do throws(APIError) {
          let users = try client.read(mount + "users/" + connection)?.data
          func names(_ list: String) -> [String] { users?[list]?.arrayValue?.compactMap(\.stringValue) ?? [] }
          leased.formUnion(names("leased"))
          candidates.append((mount, connection, names("unleased")))
        } catch {
          let text = PlainText.oneLine("cannot list the users of \(connection): \(error.summary)")
          let isBroken = error.isFromServer && error.status == 500
          let finding =
            isBroken
            ? DoctorFinding(.failure, mount, text, advice: "start the database, or correct the connection")
            : DoctorFinding(.skipped, mount, text)
          findings.append(finding.about(mount: mount))
        }
      }
    }
    for (mount, connection, users) in candidates {
      let orphans = users.filter { leased.insert($0).inserted }.map(PlainText.oneLine)
      if orphans.isEmpty { continue }
      let shown = orphans.listed()
      findings.append(
        DoctorFinding(
          .warning, mount, "these users of \(connection) have no lease, so nothing deletes them: \(shown)",
          advice: "drop them in the database, unless another server or namespace has made them"
        ).about(mount: mount))
    }
    return findings
  }
}
