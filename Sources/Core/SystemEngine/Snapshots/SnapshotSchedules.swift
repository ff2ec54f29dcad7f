internal import Backups
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let interval = Field.duration("interval", "The time between two snapshots: at least a minute.")
  static let schedule = Field.string(
    "schedule",
    """
    The times of the snapshots in the format of cron and in UTC, such as "0 3 * * *". Replaces interval. If no \
    node is active at such a time, the snapshot follows as soon as one is.
    """
  ).asFreeText
  static let retain = Field.int(
    "retain",
    """
    How many snapshots to keep. 1 by default. After each success, the server deletes only this cluster's old \
    files, and those without an ID that it can decrypt. `last_snapshot_error` in the status shows if that fails, \
    and `other_clusters` names the snapshots of others.
    """)
  static let numbers: [Field<Int64>] = [
    .int(
      "follow_max_time_percent",
      """
      The share of the time that the server may work on following changes. Waiting for the storage does not count. \
      5 by default. This budget pays for a burst of 15 seconds of work.
      """),
    .int(
      "follow_max_bytes_per_day",
      """
      The bytes that following changes may upload: at least 1000000, by default 1000000000. This budget pays for \
      a burst of 100 MB.
      """),
    .int("follow_retain_files", "How many snapshots recent/ keeps at most: from 3 to 1000, by default 100."),
    .int(
      "follow_retain_bytes",
      "How many bytes recent/ keeps at most: at least 1000000, by default 1000000000. The newest three files stay."),
  ]
  static let resume: Field<Bool> = .bool("resume", "End a pause first, like `snapshot-auto/resume`.")
  static let force: Field<Bool> = .bool("force", "Take over at once, even if another server would object.")
  static let texts = [
    Field.string(
      "storage_type", "Where to store the snapshots: \"local\", \"aws-s3\", \"google-gcs\" or \"azure-blob\"."),
    Field.string("path_prefix", "The folder on the server, or in the bucket."),
    Field.string(
      "file_prefix",
      """
      The beginning of the files' names: `coffer-snapshot` by default. The time and the beginning of the cluster's \
      ID follow. Schedules that share a folder need different ones.
      """),
    Field.string("aws_s3_bucket", "The name of the bucket."),
    Field.string("aws_s3_region", "The region of the bucket. By default that of the environment."),
    Field.string("aws_s3_endpoint", "The URL of a service that is compatible with S3."),
    Field.string(
      "aws_access_key_id", "By default, the server uses the credentials of its environment, pod or machine."),
    Field.string("aws_s3_kms_key", "The key of AWS KMS for aws_s3_enable_kms."),
    Field.string("google_gcs_bucket", "The name of the bucket."),
    Field.string("google_endpoint", "The URL of a service that is compatible with Google Cloud Storage."),
    Field.string("azure_container_name", "The name of the container."),
    Field.string("azure_account_name", "The name of the storage account."),
    Field.string("azure_endpoint", "The URL of the account's blob service. By default that of the public cloud."),
  ]
  static let secrets = [
    Field.string("aws_secret_access_key", "Belongs to aws_access_key_id.", secret: true),
    Field.string("aws_session_token", "Belongs to aws_access_key_id.", secret: true),
    Field.string(
      "google_service_account_key",
      "The key file of a service account, in JSON. By default, the server uses the account of its environment or machine.",
      secret: true),
    Field.string("azure_account_key", "The key of the storage account.", secret: true),
  ]
  static let flags = [
    Field.bool("follow_changes", "Also save a snapshot soon after each change, in the subfolder recent/."),
    Field.bool(
      "follow_changes_if_locked",
      """
      Follow changes even if the bucket has Object Lock. If the credentials may not ask for that, `object_lock` in \
      the status is unknown, and changes are followed.
      """),
    Field.bool("aws_s3_disable_tls", "Use plain HTTP if aws_s3_endpoint has no scheme."),
    Field.bool("aws_s3_force_path_style", "Put the bucket's name into the path. Always so with aws_s3_endpoint."),
    Field.bool("aws_s3_server_side_encryption", "Let S3 encrypt the files with its own keys (AES256)."),
    Field.bool("google_disable_tls", "Use plain HTTP if google_endpoint has no scheme."),
    Field.bool("aws_s3_enable_kms", "Let S3 encrypt the files with a key of AWS KMS."),
  ]
}

extension SystemEngine {
  static let snapshotScheduleRoutes: [Route<SystemEngine>] = [
    Route(
      "storage/raft/snapshot-auto/config/", traits: [.sudo], summary: "List the schedules of snapshots",
      [.list: { try snapshotSchedules($1) }]),
    Route(
      "storage/raft/snapshot-auto/config/{name}", traits: [.sudo],
      fields: [Fields.interval.description, Fields.schedule.description, Fields.retain.description]
        + (Fields.texts + Fields.secrets).map(\.description)
        + Fields.flags.map(\.description) + Fields.numbers.map(\.description), summary: "Take snapshots regularly",
      [
        .read: { try snapshotSchedule($1) }, .update: { try setSnapshotSchedule($1) },
        .delete: { _, call in
          let state = try call.active.state
          try state.snapshotScheduler.delete(call.captures["name"] ?? "")
          return .none
        },
      ]),
    Route(
      "storage/raft/snapshot-auto/status/{name}", summary: "The last and the next snapshot of a schedule",
      [.read: { try snapshotStatus($1) }]),
    Route(
      "storage/raft/snapshot-auto/files/{name}", traits: [.sudo], outbound: [.read],
      summary: "The snapshots in a schedule's folder, with their times and clusters",
      help: "The newest 1,000 come first. Time and cluster are those in the name, and are not verified.",
      [.read: { try snapshotFiles($1) }]),
    Route(
      "storage/raft/snapshot-auto/save/{name}", traits: [.sudo, .keepsConfiguration], outbound: [.update],
      fields: [Fields.resume.description], summary: "Take a schedule's next snapshot now",
      help: "It responds when the snapshot is stored and tested. The snapshot counts towards retain.",
      [.update: { try saveSnapshot($1) }]),
    Route(
      "storage/raft/snapshot-auto/resume", traits: [.sudo, .keepsConfiguration],
      fields: [Fields.force.description], summary: "Let a paused server go on, and pause all others of its cluster",
      help: """
        The server claims again. If another server objects within 100 seconds, this one is paused again. Otherwise, its \
        withheld revocations and rotations run. It does not wait for a bucket that fails, so stop the other server first.
        """,
      [.update: { try resumeServer($1) }]),
  ]

  private static func snapshotSchedules(_ call: Call) throws -> Reply {
    let state = try call.active.state
    return .keys(try state.snapshotScheduler.names())
  }

  private static func snapshotSchedule(_ call: Call) throws -> Reply {
    let state = try call.active.state
    guard let schedule = try state.snapshotScheduler.schedule(call.captures["name"] ?? "") else { return .none }
    let secrets = Fields.secrets.map(\.name)
    return .data(
      JSONObject(members: schedule.settings.members.filter { member in !secrets.contains { $0 == member.name } }))
  }

  private static func setSnapshotSchedule(_ call: Call) throws -> Reply {
    let state = try call.active.state
    let name = call.captures["name"] ?? ""
    var settings =
      try state.snapshotScheduler.schedule(name)?.settings
      ?? ["retain": 1, "file_prefix": .string(SnapshotSchedule.defaultFilePrefix)]
    let interval = try call[Fields.interval]
    let cron = try call[Fields.schedule]
    // Each of the two replaces the other.
    if interval ?? .zero != .zero { settings["schedule"] = nil }
    if cron?.isEmpty == false { settings["interval"] = nil }
    if let interval { settings["interval"] = .int(interval.seconds) }
    if let cron { settings["schedule"] = .string(cron) }
    if let retain = try call[Fields.retain] { settings["retain"] = .int(retain) }
    for field in Fields.texts + Fields.secrets {
      if let text = try call[field] { settings[field.name] = .string(text) }
    }
    for field in Fields.flags { if let flag = try call[field] { settings[field.name] = .bool(flag) } }
    for field in Fields.numbers { if let number = try call[field] { settings[field.name] = .int(number) } }
    try state.snapshotScheduler.set(name, try SnapshotSchedule(settings))
    return .none
  }

  private static func resumeServer(_ call: Call) throws -> Reply {
    guard try call.active.state.snapshotScheduler.resume(force: try call[Fields.force] ?? false) else { return .none }
    return Reply.none.warningInHeaders([
      "This server takes over if no other one objects within \(RestoreClaim.wait.seconds) seconds. Otherwise, it is "
        + "paused. Run `coffer doctor` afterwards."
    ])
  }

  private static func saveSnapshot(_ call: Call) throws -> Reply {
    let scheduler = try call.active.state.snapshotScheduler
    let name = call.capture("name")
    if try call[Fields.resume] == true, try scheduler.schedule(name) != nil { try scheduler.resume(force: false) }
    guard let saved = try scheduler.saveNow(name) else { throw EngineError.invalid("there is no such schedule") }
    return .data(["url": .string(saved.url), "size": .int(saved.bytes), "sha256": .string(saved.sha256)])
  }

  private static func snapshotFiles(_ call: Call) throws -> Reply {
    try call.active.state.snapshotScheduler.files(of: call.capture("name")).map { .data(["files": .array($0)]) }
      ?? .none
  }

  private static func snapshotStatus(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    let name = call.captures["name"] ?? ""
    guard let schedule = try state.snapshotScheduler.schedule(name) else { return .none }
    let status = try state.snapshotScheduler.status(name)
    let now = session.node.composition.clock.now()
    func text(_ time: Timestamp?) -> JSONValue { .string(time?.rfc3339 ?? "0001-01-01T00:00:00Z") }
    var data: JSONObject = [
      "consecutive_errors": .int(status.consecutiveErrors), "last_snapshot_start": text(status.last?.start),
      "last_snapshot_end": text(status.last?.end), "last_snapshot_error": .string(status.error),
      "last_snapshot_url": .string(status.last?.url ?? ""), "last_snapshot_size": .int(status.last?.bytes ?? 0),
      "last_snapshot_sha256": .string(status.last?.sha256 ?? ""),
      "next_snapshot_start": text(status.next(schedule, now: now) ?? now),
    ]
    if !status.otherClusters.isEmpty { data["other_clusters"] = .strings(status.otherClusters) }
    let passedOver = status.passedOver + status.recentPassedOver
    if !passedOver.isEmpty { data["passed_over"] = .strings(passedOver) }
    if let recent = status.pace.last {
      data["recent_snapshot_start"] = text(recent.start)
      data["recent_snapshot_url"] = .string(recent.url)
      data["recent_snapshot_size"] = .int(recent.bytes)
    }
    for field in try state.snapshotScheduler.progress(of: name, now: now).members { data[field.name] = field.value }
    return .data(data)
  }
}
