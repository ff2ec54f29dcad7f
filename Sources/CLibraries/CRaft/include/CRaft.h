#pragma once
#include <raft.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// The core of cowsql/raft. The library's events, updates and messages are unions with rules about who releases which
// memory. These functions take and return plain values instead, and keep the rules here. Configurations are in the
// library's encoding.

// Gives the library its allocator. To be called once, and before anything else here.
void coffer_raft_prepare(void);

typedef struct coffer_raft coffer_raft;

typedef struct {
  const void *bytes;
  size_t count;
} coffer_raft_bytes;

typedef struct {
  uint64_t term;
  enum raft_entry_type type;
  // Only of entries with the type RAFT_CHANGE. The core does not need other contents.
  coffer_raft_bytes configuration;
} coffer_raft_entry;

typedef struct {
  uint64_t index;
  uint64_t term;
  uint64_t configuration_index;
  coffer_raft_bytes configuration;
} coffer_raft_snapshot;

// All types of messages. Each uses some of the fields.
typedef struct {
  enum raft_message_type type;
  uint64_t server;
  uint64_t term;
  // The entry before the new ones, the last entry of the candidate, the follower, the leader or the snapshot.
  uint64_t index;
  uint64_t index_term;
  uint64_t commit;
  uint64_t rejected;
  // The number of new entries. The host adds them.
  unsigned entries;
  bool granted;
  bool disrupts_leader;
  bool is_pre_vote;
} coffer_raft_message;

typedef struct {
  // RAFT_UPDATE_...
  unsigned flags;
  // New entries for the log, from this index on. They replace existing ones.
  uint64_t first_entry;
  unsigned entries;
  unsigned messages;
} coffer_raft_update;

typedef struct {
  unsigned heartbeat_milliseconds;
  unsigned entries_in_flight;
  unsigned seed;
} coffer_raft_settings;

coffer_raft *coffer_raft_make(uint64_t id, coffer_raft_settings settings);
void coffer_raft_free(coffer_raft *raft);

// Events. Each returns 0 or an error of the library. The update is valid until the next event.
int coffer_raft_start(
  coffer_raft *raft, uint64_t now, uint64_t term, uint64_t vote, const coffer_raft_snapshot *snapshot,
  uint64_t first_entry, const coffer_raft_entry *entries, unsigned count, coffer_raft_update *update);
// `entries` belong to a message RAFT_APPEND_ENTRIES. Messages RAFT_INSTALL_SNAPSHOT are for the host only.
int coffer_raft_receive(
  coffer_raft *raft, uint64_t now, const coffer_raft_message *message, const coffer_raft_entry *entries,
  coffer_raft_update *update);
int coffer_raft_submit(
  coffer_raft *raft, uint64_t now, const coffer_raft_entry *entries, unsigned count, coffer_raft_update *update);
int coffer_raft_persisted(coffer_raft *raft, uint64_t now, uint64_t index, coffer_raft_update *update);
int coffer_raft_committed_configuration(
  coffer_raft *raft, uint64_t now, uint64_t index, coffer_raft_bytes configuration, coffer_raft_update *update);
int coffer_raft_compacted(
  coffer_raft *raft, uint64_t now, const coffer_raft_snapshot *snapshot, unsigned trailing,
  coffer_raft_update *update);
int coffer_raft_timeout(coffer_raft *raft, uint64_t now, coffer_raft_update *update);
int coffer_raft_transfer(coffer_raft *raft, uint64_t now, uint64_t server, coffer_raft_update *update);

// A message of the last update.
coffer_raft_message coffer_raft_message_at(const coffer_raft *raft, unsigned index);

enum raft_state coffer_raft_state(coffer_raft *raft);
uint64_t coffer_raft_term(const coffer_raft *raft);
uint64_t coffer_raft_vote(const coffer_raft *raft);
uint64_t coffer_raft_commit_index(const coffer_raft *raft);
uint64_t coffer_raft_last_index(coffer_raft *raft);
uint64_t coffer_raft_last_stored(const coffer_raft *raft);
// 0 if none is known.
uint64_t coffer_raft_leader(coffer_raft *raft);
uint64_t coffer_raft_deadline(const coffer_raft *raft);
uint64_t coffer_raft_transferee(const coffer_raft *raft);
// The last entry that the server is known to have. Only a leader knows it; otherwise this is 0.
uint64_t coffer_raft_match_index(const coffer_raft *raft, uint64_t server);
// Makes the leader forget which entries the server has. The library itself never does. False if it is not possible.
bool coffer_raft_forget_progress(coffer_raft *raft, uint64_t server);
// The id of the member at this place of the newest configuration. 0 after the last one.
uint64_t coffer_raft_member(const coffer_raft *raft, unsigned place, bool *is_voter);
// A follower that knows a leader refuses its vote to others.
void coffer_raft_forget_leader(coffer_raft *raft);
void coffer_raft_set_election_timeout(coffer_raft *raft, unsigned milliseconds);
const char *coffer_raft_reason(int error);
