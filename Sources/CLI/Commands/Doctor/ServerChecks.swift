internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives
internal import ServerProblems

/// The checks of a running server.
struct ServerChecks {
  let client: APIClient
  let installedVersion: String
  let now: Timestamp
  let status: JSONObject
  let isQuick: Bool

  private static let checksOfEachCertificate: [String] = ["root_issued_leaves", "leaves_are_renewed", "too_many_certs"]

  private var advised: AdvisedCommand { AdvisedCommand(namespace: client.configuration.namespace) }

  func findings() -> [DoctorFinding] {
    // Without the list of problems, these are what is known of it.
    let warnings = (status["warnings"]?.arrayValue ?? []).compactMap(\.stringValue).map(warning)
    var findings = version()
    var ownToken: JSONObject?
    do throws(APIError) { ownToken = try client.read("auth/token/lookup-self")?.data } catch {
      if let outage = outage(error) { return findings + warnings + [outage] }
      if error.code == .invalidToken, !client.configuration.token.isEmpty {
        let text = "it has expired or is not valid, so most checks were left out"
        return findings + warnings + [DoctorFinding(.warning, "token", text, advice: "coffer login")]
      }
    }
    guard let token = ownToken else {
      return findings + warnings + [
        DoctorFinding(
          .skipped, "token", "there is no valid token, so most checks were left out", advice: "coffer login")
      ]
    }
    if token["policies"]?.arrayValue?.contains("root") == true {
      findings.append(
        DoctorFinding(
          .warning, "token", "this is a root token", advice: "use it only for emergencies, and revoke it afterwards"))
    }
    let namespaces = NamespaceChecks(client: client, maximumRequests: isQuick ? 1 : 1000).findings()
    // The review of policies fills in the templates for each entity.
    let rights = isQuick ? [] : RightsChecks(client: client).findings()
    let values = UnenteredValues.findings(client)
    if client.addressesTenant() {
      let server = DoctorFinding(
        .skipped, "server", "audit devices, cluster, quotas and snapshots belong to the root namespace",
        advice: "coffer doctor -namespace=root")
      let problems = client.examine("engines", ListedProblems.namespacePath) { ListedProblems.findings(in: $0) }
      return [findings, warnings, [server], problems, leases(), mounts(), rights, values, namespaces].flatMap { $0 }
    }
    if status["type"] == "static" { findings += RecoveryChecks(client: client).sealKey() }
    // Without the right to ask, the list has the results of the server's regular checks.
    if !isQuick { _ = try? client.put("sys/problems/check", [:]) }
    var acceptances: [JSONValue] = []
    let listed = client.examine("problems", ListedProblems.path) { list in
      acceptances = list["accepted"]?.arrayValue ?? []
      return ListedProblems.findings(in: list)
        + (list["problems"] == [] ? [DoctorFinding(.ok, "problems", "the server lists none")] : [])
    }
    let isUnread = listed.contains { $0.check == "problems" && $0.severity != .ok }
    // Nothing is called good that has a problem.
    let setUp = (auditDevices() + cluster() + snapshots()).filter { finding in
      finding.severity != .ok || !isUnread && !listed.contains { $0.check == finding.check }
    }
    return [
      findings, listed, isUnread ? warnings + leases() : [], setUp, mounts(), keys(), rights, values, namespaces,
    ]
    .flatMap { $0 }
    // The server cannot know which version is installed here, so it could not accept that warning.
    .map { isUnread || $0.check == "version" ? $0 : $0.identified(acceptances: acceptances) }
  }

  /// Nil if the error is only about the token. Without a leader or a working audit device, every request fails.
  private func outage(_ error: APIError) -> DoctorFinding? {
    switch error {
    case .refused(let response) where response.status >= 500:
      let reason = response.errors.joined(separator: "; ")
      if hasNoLeader() {
        return DoctorFinding(
          .outage, "cluster", "it has no leader, because most nodes are down, sealed or cut off",
          advice: "start and unseal the other nodes; if they are lost: coffer operator recover -h"
        ).being(.noLeader)
      }
      return DoctorFinding(
        .outage, "server", "it refuses requests with status \(response.status): \(reason)",
        advice: "journalctl -u coffer shows why; often, no audit device can write")
    case .unreachable:
      return DoctorFinding(
        .outage, "server", "it does not respond to requests: \(error)", advice: "journalctl -u coffer")
    case .refused, .malformed, .shown, .needsApproval: return nil
    }
  }

  private func hasNoLeader() -> Bool {
    guard let leader = try? client.object(APIRequest("GET", "sys/leader")) else { return false }
    return leader["ha_enabled"] == true && leader["is_self"] == false && leader["leader_address"] == ""
  }

  private func warning(_ text: String) -> DoctorFinding { DoctorFinding(.warning, "status", text) }

  private func version() -> [DoctorFinding] {
    let running = status["version"]?.stringValue ?? ""
    if running.isEmpty || running == installedVersion { return [DoctorFinding(.ok, "version", installedVersion)] }
    return [
      DoctorFinding(
        .warning, "version", "the server runs \(running), but \(installedVersion) is installed here",
        advice: "restart the server, in a cluster the leader last")
    ]
  }

  private func auditDevices() -> [DoctorFinding] {
    client.examine("audit", "sys/audit") { devices in
      let paths = devices.names.filter { $0.hasSuffix("/") }
      guard paths.isEmpty else { return [DoctorFinding(.ok, "audit", paths.joined(separator: ", "))] }
      return [
        DoctorFinding(
          .warning, "audit", "no audit device is enabled, so nobody can tell later who has read what",
          advice: "coffer audit enable file file_path=/var/log/coffer/audit.log")
      ]
    }
  }

  private func cluster() -> [DoctorFinding] {
    guard status["storage_type"] == "raft" else { return [] }
    return client.examine("cluster", "sys/storage/raft/autopilot/state") { state in
      let servers = state["servers"]?.objectValue?.members ?? []
      // The list has their causes, but only after some seconds.
      let ill = servers.filter { $0.value["healthy"] != true && $0.value["problems"] == nil }.map(\.name)
      if !ill.isEmpty {
        return [
          DoctorFinding(
            .failure, "cluster", "these nodes are sealed, silent or behind: \(ill.joined(separator: ", "))",
            advice: "run coffer status there; replace a lost node: coffer operator raft remove-peer NODE")
        ]
      }
      if servers.contains(where: { $0.value["healthy"] != true }) { return [] }
      if servers.count > 1, state["failure_tolerance"]?.int64Value == 0 {
        return [DoctorFinding(.warning, "cluster", "no node may fail", advice: "add a third node")]
      }
      return [DoctorFinding(.ok, "cluster", "\(servers.count) healthy")]
    }
  }

  /// For tenants, whose leases are not in the list of problems.
  private func leases() -> [DoctorFinding] {
    client.examine("leases", "sys/leases/count", [("type", "irrevocable")]) { leases in
      let count = leases["lease_count"]?.int64Value ?? 0
      if count == 0 { return [DoctorFinding(.ok, "leases", "all can be revoked")] }
      return [
        DoctorFinding(
          .failure, "leases", "\(count) leases cannot be revoked, so their secrets still work",
          advice: "coffer lease failures")
      ]
    }
  }

  // MARK: Snapshots

  private func snapshots() -> [DoctorFinding] {
    if status["storage_type"]?.stringValue != "raft" { return [] }
    let folder = "sys/storage/raft/snapshot-auto/config"
    let names: [JSONValue]
    do throws(APIError) { names = try client.list(folder)?.data?["keys"]?.arrayValue ?? [] } catch {
      return [DoctorFinding(unread: folder, for: "snapshots", error)]
    }
    guard names.isEmpty else { return [lastSnapshot(of: names.map(\.cell))] }
    return [
      DoctorFinding(
        .warning, "snapshots", "the server takes no regular snapshots",
        advice: "with a folder that the server may write, on another disk than its data: "
          + "coffer write sys/storage/raft/snapshot-auto/config/nightly interval=24h retain=14 storage_type=local "
          + "path_prefix=/var/lib/coffer-snapshots")
    ]
  }

  /// The list of problems says whether it is too old.
  private func lastSnapshot(of schedules: [String]) -> DoctorFinding {
    var last: Timestamp?
    for path in schedules.map({ "sys/storage/raft/snapshot-auto/status/" + $0 }) {
      do throws(APIError) {
        let status = try client.read(path)?.data
        if status?["object_lock"] == "enabled", status?["follows_changes"] == false {
          return DoctorFinding(
            .warning, "snapshots", "a schedule does not follow changes, because its bucket has Object Lock",
            advice: "set follow_changes_if_locked, or turn follow_changes off")
        }
        guard let status, status["last_snapshot_url"] != "",
          let end = status["last_snapshot_end"]?.stringValue.flatMap({ Timestamp(rfc3339: $0) })
        else { continue }
        last = max(last ?? end, end)
      } catch { return DoctorFinding(unread: path, for: "snapshots", error) }
    }
    guard let last else {
      return DoctorFinding(
        .warning, "snapshots", "there is no good one yet",
        advice: advised.text("read", "sys/storage/raft/snapshot-auto/status/" + (schedules.first ?? "")))
    }
    return DoctorFinding(
      .ok, "snapshots", "the last good one is \((now - last).seconds / 3600) hours old")
  }

  // MARK: Mounts

  /// The server has no such path unless it has converted data or finds such keys.
  private func keys() -> [DoctorFinding] {
    let path = "sys/migration"
    let misread: [JSONValue]
    do throws(APIError) { misread = try client.read(path)?.data?["misread_keys"]?.arrayValue ?? [] } catch {
      return error.status == 404 ? [] : [DoctorFinding(unread: path, for: "transit", error)]
    }
    return misread.map { key in
      DoctorFinding(
        .warning, "transit",
        "\(PlainText.oneLine(key.cell)) is an HMAC key here, but may have been of the type xchacha20-poly1305 in OpenBao",
        advice: "keep OpenBao's data until it has decrypted the ciphertexts of this key; then delete the key")
    }
  }

  private func mounts() -> [DoctorFinding] { client.examine("mounts", "sys/internal/ui/mounts", [], mounts(in:)) }

  private func mounts(in mounts: JSONObject) -> [DoctorFinding] {
    var findings: [DoctorFinding] = []
    for mount in mounts["auth"]?.objectValue?.members ?? [] {
      guard ["kubernetes", "jwt", "oidc", "ldap"].contains(mount.value["type"]?.stringValue ?? "") else { continue }
      findings.append(authMethod(Invocation.trimmed(mount.name)).about(mount: "auth/" + mount.name))
    }
    for mount in mounts["secret"]?.objectValue?.members ?? [] where mount.value["type"]?.stringValue == "pki" {
      let path = Invocation.trimmed(mount.name)
      let roles = isQuick ? [] : VerbatimRoles(client: client).findings(in: path)
      findings += (authority(path) + roles).map { $0.about(mount: mount.name) }
    }
    for (table, prefix) in [("auth", "auth/"), ("secret", "")] {
      for mount in mounts[table]?.objectValue?.members ?? [] where RunningPlugin(mount: mount.value) != nil {
        let path = prefix + mount.name
        let text = "it is a plugin, so its settings, roles and users are not checked"
        findings.append(DoctorFinding(.skipped, Invocation.trimmed(path), text).about(mount: path))
      }
    }
    let databases = (mounts["secret"]?.objectValue?.members ?? []).filter { $0.value["type"] == "database" }
      .map(\.name)
    return findings + (isQuick ? [] : RecoveryChecks(client: client).databaseUsers(in: databases))
  }

  private func authMethod(_ mount: String) -> DoctorFinding {
    let name = "auth/\(mount)"
    let advice = advised.text("auth check", mount)
    let result: JSONObject?
    do throws(APIError) { result = try client.put(name + "/config/check", [:])?.data } catch {
      return DoctorFinding(.skipped, name, PlainText.oneLine("it cannot be checked: \(error.summary)"), advice: advice)
    }
    if result?["ok"] == true {
      let untested = result?["findings"]?.arrayValue?.first { $0["name"] == "client" && $0["result"] == "skipped" }
      guard let reason = untested?["found"]?.stringValue else { return DoctorFinding(.ok, name, "logins can work") }
      let text = PlainText.oneLine("its client secret cannot be checked: \(reason)")
      return DoctorFinding(.skipped, name, text, advice: advice)
    }
    guard let findings = result?["findings"]?.arrayValue else {
      return DoctorFinding(.skipped, name, "its check has no findings", advice: advice)
    }
    let failures = findings.filter { $0["result"] == "failed" }
    let failed = failures.first { $0["name"] != "clock" }
    if failed == nil, !failures.isEmpty {
      return DoctorFinding(.warning, name, "the clock of its system differs from the server's", advice: advice)
    }
    let reason = [failed?["name"], failed?["found"]].compactMap { $0?.stringValue }.joined(separator: ": ")
    return DoctorFinding(.failure, name, "logins fail: \(reason)", advice: advice)
  }

  private func authority(_ mount: String) -> [DoctorFinding] {
    let checks = HealthCheck.all.filter { !isQuick || !Self.checksOfEachCertificate.contains($0.name) }
    let report = try? HealthReport(checks, of: mount, client, now: now)
    return DoctorFinding.ofAuthority(mount, report, advised: advised)
  }
}
