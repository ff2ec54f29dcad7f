internal import Primitives

/// The metrics with their descriptions, for the reference. Words in capitals stand for parts that vary.
enum MetricCatalog {
  static var groups: KeyValuePairs<String, StringMap<String>> {
    [
      "Node and requests": node, "Storage and cluster": storage, "Tokens, leases and secrets": secrets,
      "Audit devices": audit, "Process": process, "Agent and proxy": proxy, "Operator and injector": kubernetes,
      "Configuration as code": configuration,
    ]
  }

  private static let node: StringMap<String> = [
    "vault.core.unsealed": "Gauge: 1 if the node is unsealed.",
    "vault.core.active": "Gauge: 1 if the node is the active one.",
    "vault.core.problem": "Gauge: 1 while the node, or the cluster that it leads, has a problem of this `kind`.",
    "vault.core.handle_request": "Summary: all requests.",
    "vault.core.handle_login_request": "Summary: logins.",
    "vault.core.response_status_code": "Counter: responses, by the labels `code` and `type` (such as `5xx`).",
    "vault.core.in_flight_requests": "Gauge: requests in progress.",
    "vault.core.leadership_lost": "Summary: how long the node had been active when it became a standby.",
    "vault.core.emergency_access.used": "Counter: logins with an emergency access.",
    "vault.core.emergency_access.refused": "Counter: refused logins with an emergency access.",
    "vault.core.unseal_keys.waiting": "Gauge: new sets of unseal keys that nobody has approved.",
    "vault.core.mount_table.num_entries": "Gauge: mounts, by the labels `type` (`logical` or `auth`) and `local`.",
    "vault.route.OPERATION.MOUNT": "Summary: the requests of a mount, such as `vault.route.read.secret-`.",
    "vault.seal.unreachable.time": "Gauge: for how many milliseconds a seal has failed.",
    "vault.http.connections": "Gauge: open connections of clients.",
    "vault.http.workers": "Gauge: workers for requests, busy or idle.",
    "vault.http.certificate_expiry": "Gauge: when the certificate of the `listener` expires, in seconds since 1970.",
    "vault.events.streams": "Gauge: clients that subscribe to events.",
    "vault.events.dropped_streams": "Counter: event streams that the server ended because the client read too slowly.",
    "vault.traces.dropped_spans": "Counter: spans of traces that the collector did not accept in time.",
  ]

  private static let storage: StringMap<String> = [
    "vault.barrier.get": "Summary: reads of the encrypted storage.",
    "vault.barrier.list": "Summary: lists of the encrypted storage.",
    "vault.barrier.put": "Summary: commits that write values.",
    "vault.barrier.delete": "Summary: commits that only delete values.",
    "vault.raft.apply": "Counter: commits to the log.",
    "vault.raft.commitTime": "Summary: writes to the disk and to the other nodes.",
    "vault.raft.fsync": "Summary: how long this node's disk takes to make its log durable, also on standbys.",
    "vault.raft.peers": "Gauge: members of the cluster.",
    "vault.raft.leader.lastContact": "Gauge: the milliseconds since a standby heard from the leader. 0 on the leader.",
    "vault.raft.volume.size_bytes": "Gauge: the size of the data volume.",
    "vault.raft.volume.free_bytes": "Gauge: the free space of the data volume, without its reserve.",
    "vault.raft_storage.stats.applied_index": "Gauge: the last log entry that the node `peer_id` has applied.",
    "vault.raft_storage.stats.commit_index": "Gauge: the last log entry that the node `peer_id` knows as committed.",
    "vault.raft_storage.stats.fsm_pending": "Gauge: committed entries that the node `peer_id` has yet to apply.",
    "vault.raft_storage.stats.term": "Gauge: the Raft term of the node `peer_id`. It grows with each election.",
    "vault.autopilot.healthy": "Gauge: on the leader, 1 if all nodes are healthy.",
    "vault.autopilot.failure_tolerance": "Gauge: on the leader, how many nodes may fail.",
    "vault.autopilot.node.healthy": "Gauge: on the leader, 1 if the node `node_id` is healthy.",
    "vault.autosnapshots.last.success.time":
      "Gauge: when the schedule `name` took its last good snapshot, in seconds since 1970.",
    "vault.autosnapshots.last.success.age":
      "Gauge: the age of the last good snapshot of the schedule `name`, in seconds.",
    "vault.autosnapshots.snapshot.size": "Gauge: the bytes of the last snapshot of the schedule `name`.",
    "vault.autosnapshots.unsaved.age":
      "Gauge: the age of the oldest change that the schedule `name` has not saved, in seconds, if it follows changes.",
    "vault.autosnapshots.save.errors": "Counter: scheduled snapshots that failed.",
  ]

  private static let secrets: StringMap<String> = [
    "vault.token.count": """
    Gauge: stored tokens, including root and wrapping tokens. The server counts tokens, entities and secrets once a \
    minute, or less often if there are many.
    """,
    "vault.token.count.by_auth": "Gauge: tokens by `auth_method`.",
    "vault.token.count.by_policy": "Gauge: tokens by `policy`.",
    "vault.token.count.by_ttl": "Gauge: tokens by `creation_ttl`.",
    "vault.token.creation": "Counter: new tokens, by `auth_method`, `mount_point`, `creation_ttl` and `token_type`.",
    "vault.token.create": "Summary: creations of tokens.",
    "vault.token.lookup": "Summary: lookups of tokens.",
    "vault.token.revoke-tree": "Summary: revocations of a token with its children.",
    "vault.namespace.count": "Gauge: namespaces below the root.",
    "vault.policy.configured.count": "Gauge: policies.",
    "vault.policy.get_policy": "Summary: reads of policies.",
    "vault.policy.set_policy": "Summary: writes of policies.",
    "vault.identity.entity.count": "Gauge: entities.",
    "vault.identity.entity.alias.count": "Gauge: aliases of entities, by `auth_method` and `mount_point`.",
    "vault.identity.entity.creation": "Counter: entities that logins created, by `auth_method` and `mount_point`.",
    "vault.expire.num_leases": "Gauge: current leases, including those of tokens.",
    "vault.expire.num_retrying_leases": "Gauge: leases whose revocation has failed and is repeated within minutes.",
    "vault.expire.num_irrevocable_leases":
      "Gauge: leases whose revocation was refused six times and is repeated once an hour.",
    "vault.expire.leases.by_expiration": "Gauge: leases that end in the hour that begins at the `expiring` label.",
    "vault.expire.lease_expiration": "Counter: leases that were revoked.",
    "vault.expire.lease_expiration.error": "Counter: failed revocations of leases.",
    "vault.expire.lease_expiration.time_in_queue": "Summary: how long after their end leases were revoked.",
    "vault.expire.register": "Summary: creations of leases.",
    "vault.expire.renew": "Summary: renewals of leases.",
    "vault.expire.revoke": "Summary: revocations of leases.",
    "vault.secret.lease.creation": "Counter: new leases, by `secret_engine`, `mount_point` and `creation_ttl`.",
    "vault.secret.kv.count": "Gauge: the secrets of the KV engine at `mount_point`.",
    "vault.secret.kv.overdue": "Gauge: the secrets at `mount_point` that are overdue for rotation.",
    "vault.secret.pki.expiring_issuers": "Gauge: the PKI issuers at `mount_point` that need a successor.",
  ]

  private static let audit: StringMap<String> = [
    "vault.audit.log_request": "Summary: writes of requests to the audit devices.",
    "vault.audit.log_response": "Summary: writes of responses to the audit devices.",
    "vault.audit.log_request_failure": "Counter: requests that no audit device accepted.",
    "vault.audit.log_response_failure": "Counter: responses that no audit device accepted.",
    "vault.audit.PATH.log_request": "Summary: writes of requests to one device.",
    "vault.audit.PATH.log_response": "Summary: writes of responses to one device.",
    "vault.audit.device.log_request_failure": "Counter: requests that the `device` did not accept.",
    "vault.audit.device.log_response_failure": "Counter: responses that the `device` did not accept.",
    "vault.audit.device.failing": "Gauge: 1 if the last entry of the `device` failed.",
    "vault.audit.device.queue": "Gauge: entries that wait for the `device`.",
    "vault.audit.device.free_bytes": "Gauge: the free space on the volume of a file `device`.",
    "vault.audit.device.seconds_until_full": "Gauge: when that volume will be full if the log grows as before.",
  ]

  private static let process: StringMap<String> = [
    "process_cpu_seconds_total": "Counter: the processor time of the server, in seconds.",
    "process_open_fds": "Gauge: open files and sockets.",
    "process_max_fds": "Gauge: the limit of open files and sockets.",
    "process_resident_memory_bytes": "Gauge: the memory of the process that is in RAM.",
    "process_virtual_memory_bytes": "Gauge: the address space of the process.",
    "process_start_time_seconds": "Gauge: when the server started, in seconds since 1970.",
    "vault.runtime.alloc_bytes": "Gauge: allocated memory.",
    "vault.runtime.memory_limit_bytes": "Gauge: the memory limit of its control group, if it has one.",
    "vault.runtime.sys_bytes": "Gauge: the same as `process_resident_memory_bytes`.",
    "vault.runtime.num_goroutines": "Gauge: the same as `vault.http.workers`, for dashboards of Vault.",
  ]

  private static let proxy: StringMap<String> = [
    "vault.agent.watch.down":
      "Gauge: 1 while the agent's watch does not start, so that it reads secrets once a minute.",
    "vault.proxy.request": "Summary: requests to the listeners.",
    "vault.proxy.error": "Counter: requests that could not be forwarded to the server.",
    "vault.proxy.cache.hit": "Counter: requests that the cache answered.",
    "vault.proxy.cache.miss": "Counter: requests for which the cache had no response.",
  ]

  private static let configuration: StringMap<String> = [
    "vault.config.in_sync": "Gauge: 1 if the last run of `config apply -watch` has left nothing to do.",
    "vault.config.last_success_time": "Gauge: when a run last had no failure, in seconds since 1970.",
    "vault.config.pending": "Gauge: changes that the last comparison found and could not make.",
    "vault.config.undeclared": "Gauge: objects that only the server has, of the kinds that the files contain.",
    "vault.config.runs": "Counter: attempts to apply the files.",
    "vault.config.failures": "Counter: runs with a failure.",
    "vault.config.changes": "Counter: objects that were created, changed or deleted.",
    "vault.config.drift": "Counter: objects that somebody else changed or deleted, and that were restored.",
  ]

  private static let kubernetes: StringMap<String> = [
    "vault.operator.sync": "Counter: attempts to sync an object.",
    "vault.operator.sync.failure": "Counter: failed attempts to sync an object.",
    "vault.operator.out_of_sync": "Gauge: objects that are out of sync.",
    "vault.operator.out_of_sync_seconds": """
    Gauge: for how long an object has been out of sync. The labels `kind`, `object_namespace` and `name` tell which. \
    At most 50 objects have one.
    """,
    "vault.operator.drift.repaired": "Counter: Secrets that somebody else changed or deleted, and that were restored.",
    "vault.operator.servers.unavailable": "Gauge: servers that are sealed or unreachable.",
    "vault.operator.watches.down": "Gauge: watches that do not start, so that their secrets are read once a minute.",
    "vault.operator.other_operator_running": "Gauge: 1 while an original `operator` runs: `vso` or `eso`.",
    "vault.operator.pods_without_agent": "Gauge: with `-injected-workloads`, the pods that lack their agent.",
    "vault_agent_injector_request_queue_length": "Gauge: pods that the injector is reviewing.",
    "vault_agent_injector_request_processing_duration_ms": "Histogram: the milliseconds of a review.",
    "vault_agent_injector_injections_by_namespace_total":
      "Counter: pods that got an agent, by `namespace` and `injection_type`.",
    "vault_agent_injector_failed_injections_by_namespace_total":
      "Counter: pods that the injector refused, by `namespace`.",
  ]
}
