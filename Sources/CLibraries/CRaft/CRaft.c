#define _GNU_SOURCE
#include "CRaft.h"

#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// This file writes into a table of the library that no header describes, and follows the rules of one version about who
// releases memory. The shared library does not tell its version, so the archive of these headers is linked in.
_Static_assert(RAFT_VERSION_NUMBER == 2201, "this file is tested with libraft 0.22.1, and with no other version");

struct coffer_raft {
  struct raft raft;
  struct raft_update update;
};

// The library does not survive each failed allocation, and neither does this program.
static void *present(void *memory, size_t size) {
  if (memory || !size) return memory;
  fputs("out of memory\n", stderr);
  abort();
}
static void *heap_malloc(void *data, size_t size) { return present(malloc(size), size); }
static void heap_free(void *data, void *memory) { free(memory); }
static void *heap_calloc(void *data, size_t count, size_t size) { return present(calloc(count, size), count * size); }
static void *heap_realloc(void *data, void *memory, size_t size) { return present(realloc(memory, size), size); }
static void *heap_aligned_alloc(void *data, size_t alignment, size_t size) {
  return present(aligned_alloc(alignment, size), size);
}
static void heap_aligned_free(void *data, size_t alignment, void *memory) { free(memory); }
static struct raft_heap heap = {NULL, heap_malloc, heap_free, heap_calloc, heap_realloc, heap_aligned_alloc,
                                heap_aligned_free};

void coffer_raft_prepare(void) { raft_heap_set(&heap); }

coffer_raft *coffer_raft_make(uint64_t id, coffer_raft_settings settings) {
  coffer_raft *c = present(calloc(1, sizeof *c), sizeof *c);
  if (raft_init(&c->raft, NULL, NULL, id, "-") != 0) {
    free(c);
    return NULL;
  }
  // The default tracer formats each message into memory that all instances share.
  c->raft.tracer = NULL;
  raft_seed(&c->raft, settings.seed);
  raft_set_pre_vote(&c->raft, true);
  raft_set_heartbeat_timeout(&c->raft, settings.heartbeat_milliseconds);
  raft_set_max_inflight_entries(&c->raft, settings.entries_in_flight);
  // After this time, the leader offers its snapshot again. A follower that is fetching one ignores that. Without the
  // timeout, a follower whose transfer broke may never get another offer once the leader has a newer snapshot.
  raft_set_install_snapshot_timeout(&c->raft, 1000);
  return c;
}

void coffer_raft_free(coffer_raft *c) {
  raft_close(&c->raft, NULL);
  free(c);
}

static int step(coffer_raft *c, struct raft_event *event, uint64_t now, coffer_raft_update *update) {
  event->time = now;
  memset(&c->update, 0, sizeof c->update);
  int result = raft_step(&c->raft, event, &c->update);
  *update = (coffer_raft_update){.flags = result ? 0 : c->update.flags};
  if (result) return result;
  if (c->update.flags & (RAFT_UPDATE_ENTRIES)) {
    update->first_entry = c->update.entries.index;
    update->entries = c->update.entries.n;
    // The entries of an update share one batch, which now belongs to the host.
    raft_free(c->update.entries.batch[0].batch);
  }
  if (c->update.flags & (RAFT_UPDATE_MESSAGES)) update->messages = c->update.messages.n;
  return 0;
}

// The library wants a batch for every group of entries, and releases it.
static struct raft_entry *make_entries(const coffer_raft_entry *entries, unsigned count) {
  if (!count) return NULL;
  size_t size = 8;
  for (unsigned i = 0; i < count; i++) size += entries[i].configuration.count;
  char *batch = raft_malloc(size);
  struct raft_entry *made = present(calloc(count, sizeof *made), count * sizeof *made);
  size_t at = 0;
  for (unsigned i = 0; i < count; i++) {
    coffer_raft_bytes configuration = entries[i].configuration;
    made[i] = (struct raft_entry){
      .term = entries[i].term, .type = entries[i].type, .buf = {batch + at, configuration.count}, .batch = batch};
    if (configuration.count) memcpy(batch + at, configuration.bytes, configuration.count);
    at += configuration.count;
  }
  return made;
}

static int decode(coffer_raft_bytes bytes, struct raft_configuration *configuration) {
  struct raft_buffer buffer = {(void *)bytes.bytes, bytes.count};
  return raft_configuration_decode(&buffer, configuration);
}

static int make_metadata(const coffer_raft_snapshot *snapshot, struct raft_snapshot_metadata *metadata) {
  metadata->index = snapshot->index;
  metadata->term = snapshot->term;
  metadata->configuration_index = snapshot->configuration_index;
  return decode(snapshot->configuration, &metadata->configuration);
}

int coffer_raft_start(
  coffer_raft *c, uint64_t now, uint64_t term, uint64_t vote, const coffer_raft_snapshot *snapshot,
  uint64_t first_entry, const coffer_raft_entry *entries, unsigned count, coffer_raft_update *update) {
  struct raft_event event = {.type = RAFT_START};
  struct raft_snapshot_metadata metadata;
  event.start.term = term;
  event.start.voted_for = vote;
  event.start.start_index = first_entry;
  event.start.n_entries = count;
  if (snapshot) {
    int result = make_metadata(snapshot, &metadata);
    if (result) return result;
    event.start.metadata = &metadata;
  }
  struct raft_entry *made = make_entries(entries, count);
  event.start.entries = made;
  int result = step(c, &event, now, update);
  // After an error, the library has released both.
  if (!result && made) {
    raft_free(made[0].batch);
    free(made);
  }
  return result;
}

static struct raft_server *own_entry(coffer_raft *c) {
  for (unsigned i = 0; i < c->raft.configuration.n; i++) {
    if (c->raft.configuration.servers[i].id == c->raft.id) return &c->raft.configuration.servers[i];
  }
  return NULL;
}

int coffer_raft_receive(
  coffer_raft *c, uint64_t now, const coffer_raft_message *m, const coffer_raft_entry *entries,
  coffer_raft_update *update) {
  struct raft_message message = {.type = m->type, .server_id = m->server, .server_address = "-"};
  struct raft_entry *made = NULL;
  switch (m->type) {
  case RAFT_APPEND_ENTRIES:
    made = make_entries(entries, m->entries);
    message.append_entries = (struct raft_append_entries){
      .version = 1, .term = m->term, .prev_log_index = m->index, .prev_log_term = m->index_term,
      .leader_commit = m->commit, .entries = made, .n_entries = m->entries};
    break;
  case RAFT_APPEND_ENTRIES_RESULT:
    message.append_entries_result = (struct raft_append_entries_result){
      .version = 2, .term = m->term, .rejected = m->rejected, .last_log_index = m->index};
    break;
  case RAFT_REQUEST_VOTE:
    message.request_vote = (struct raft_request_vote){
      .version = 2, .term = m->term, .candidate_id = m->server, .last_log_index = m->index,
      .last_log_term = m->index_term, .disrupt_leader = m->disrupts_leader, .pre_vote = m->is_pre_vote};
    break;
  case RAFT_REQUEST_VOTE_RESULT:
    message.request_vote_result = (struct raft_request_vote_result){
      .version = 3, .term = m->term, .vote_granted = m->granted, .pre_vote = m->is_pre_vote};
    break;
  case RAFT_INSTALL_SNAPSHOT: return RAFT_INVALID;
  case RAFT_TIMEOUT_NOW:
    message.timeout_now = (struct raft_timeout_now){
      .version = 1, .term = m->term, .last_log_index = m->index, .last_log_term = m->index_term};
    break;
  }
  struct raft_event event = {.type = RAFT_RECEIVE};
  event.receive.message = &message;
  // A new voter may not have the entry yet that gives it the vote. The library would refuse then, and a leader that
  // fails at this moment would have no successor. Raft lets nodes vote whatever their own list of members says.
  struct raft_server *own = m->type == RAFT_REQUEST_VOTE ? own_entry(c) : NULL;
  int role = own ? own->role : RAFT_VOTER;
  if (own) own->role = RAFT_VOTER;
  int result = step(c, &event, now, update);
  if (own) own->role = role;
  // A term that has a leader needs no more votes. A node from an old copy of its disk may have forgotten its own one.
  if (!result && m->type == RAFT_APPEND_ENTRIES && m->term == c->raft.current_term && !c->raft.voted_for) {
    c->raft.voted_for = m->server;
    update->flags |= RAFT_UPDATE_VOTED_FOR;
  }
  free(made);
  return result;
}

int coffer_raft_submit(
  coffer_raft *c, uint64_t now, const coffer_raft_entry *entries, unsigned count, coffer_raft_update *update) {
  struct raft_entry *made = make_entries(entries, count);
  struct raft_event event = {.type = RAFT_SUBMIT};
  event.submit.entries = made;
  event.submit.n = count;
  int result = step(c, &event, now, update);
  if (result) raft_free(made[0].batch);
  free(made);
  return result;
}

int coffer_raft_persisted(coffer_raft *c, uint64_t now, uint64_t index, coffer_raft_update *update) {
  struct raft_event event = {.type = RAFT_PERSISTED_ENTRIES};
  event.persisted_entries.index = index;
  return step(c, &event, now, update);
}

int coffer_raft_committed_configuration(
  coffer_raft *c, uint64_t now, uint64_t index, coffer_raft_bytes configuration, coffer_raft_update *update) {
  struct raft_event event = {.type = RAFT_CONFIGURATION};
  event.configuration.index = index;
  int result = decode(configuration, &event.configuration.conf);
  return result ? result : step(c, &event, now, update);
}

int coffer_raft_compacted(
  coffer_raft *c, uint64_t now, const coffer_raft_snapshot *snapshot, unsigned trailing, coffer_raft_update *update) {
  struct raft_event event = {.type = RAFT_SNAPSHOT};
  event.snapshot.trailing = trailing;
  int result = make_metadata(snapshot, &event.snapshot.metadata);
  return result ? result : step(c, &event, now, update);
}

int coffer_raft_timeout(coffer_raft *c, uint64_t now, coffer_raft_update *update) {
  struct raft_event event = {.type = RAFT_TIMEOUT};
  return step(c, &event, now, update);
}

int coffer_raft_transfer(coffer_raft *c, uint64_t now, uint64_t server, coffer_raft_update *update) {
  struct raft_event event = {.type = RAFT_TRANSFER};
  event.transfer.server_id = server;
  return step(c, &event, now, update);
}

coffer_raft_message coffer_raft_message_at(const coffer_raft *c, unsigned index) {
  const struct raft_message *message = &c->update.messages.batch[index];
  coffer_raft_message m = {.type = message->type, .server = message->server_id};
  switch (message->type) {
  case RAFT_APPEND_ENTRIES:
    m.term = message->append_entries.term;
    m.index = message->append_entries.prev_log_index;
    m.index_term = message->append_entries.prev_log_term;
    m.commit = message->append_entries.leader_commit;
    m.entries = message->append_entries.n_entries;
    break;
  case RAFT_APPEND_ENTRIES_RESULT:
    m.term = message->append_entries_result.term;
    m.rejected = message->append_entries_result.rejected;
    m.index = message->append_entries_result.last_log_index;
    break;
  case RAFT_REQUEST_VOTE:
    m.term = message->request_vote.term;
    m.index = message->request_vote.last_log_index;
    m.index_term = message->request_vote.last_log_term;
    m.disrupts_leader = message->request_vote.disrupt_leader;
    m.is_pre_vote = message->request_vote.pre_vote;
    break;
  case RAFT_REQUEST_VOTE_RESULT:
    m.term = message->request_vote_result.term;
    m.granted = message->request_vote_result.vote_granted;
    m.is_pre_vote = message->request_vote_result.pre_vote;
    break;
  case RAFT_INSTALL_SNAPSHOT:
    m.term = message->install_snapshot.term;
    m.index = message->install_snapshot.last_index;
    m.index_term = message->install_snapshot.last_term;
    break;
  case RAFT_TIMEOUT_NOW:
    m.term = message->timeout_now.term;
    m.index = message->timeout_now.last_log_index;
    m.index_term = message->timeout_now.last_log_term;
    break;
  }
  return m;
}

enum raft_state coffer_raft_state(coffer_raft *c) { return raft_state(&c->raft); }
uint64_t coffer_raft_term(const coffer_raft *c) { return raft_current_term(&c->raft); }
uint64_t coffer_raft_vote(const coffer_raft *c) { return raft_voted_for(&c->raft); }
uint64_t coffer_raft_commit_index(const coffer_raft *c) { return raft_commit_index(&c->raft); }
uint64_t coffer_raft_last_index(coffer_raft *c) { return raft_last_index(&c->raft); }
uint64_t coffer_raft_last_stored(const coffer_raft *c) { return c->raft.last_stored; }
uint64_t coffer_raft_deadline(const coffer_raft *c) { return raft_timeout(&c->raft); }
uint64_t coffer_raft_transferee(const coffer_raft *c) { return raft_transferee(&c->raft); }

uint64_t coffer_raft_leader(coffer_raft *c) {
  raft_id id = 0;
  const char *address;
  raft_leader(&c->raft, &id, &address);
  return id;
}

void coffer_raft_forget_leader(coffer_raft *c) {
  if (c->raft.state != RAFT_FOLLOWER) return;
  raft_free(c->raft.follower_state.current_leader.address);
  c->raft.follower_state.current_leader.address = NULL;
  c->raft.follower_state.current_leader.id = 0;
}

uint64_t coffer_raft_match_index(const coffer_raft *c, uint64_t server) {
  raft_index index = 0;
  return raft_match_index(&c->raft, server, &index) == 0 ? index : 0;
}

// A row of the leader's table of members, which the library's header does not describe.
struct row {
  uint16_t state;
  uint16_t others[3];
  uint64_t next;
  uint64_t match;
  uint64_t times[4];
};

bool coffer_raft_forget_progress(coffer_raft *c, uint64_t server) {
  if (c->raft.state != RAFT_LEADER) return false;
  struct row *rows = (struct row *)c->raft.leader_state.progress, *found = NULL;
  unsigned count = c->raft.configuration.n;
  // Another build of the library could have other rows.
  if (malloc_usable_size(rows) < count * sizeof *rows) return false;
  for (unsigned i = 0; i < count; i++) {
    raft_id id = c->raft.configuration.servers[i].id;
    if (rows[i].match != coffer_raft_match_index(c, id)) return false;
    if (id == server) found = &rows[i];
  }
  if (!found) return false;
  // As at the beginning of a term: the leader searches for the end of the member's log.
  found->state = 0;
  found->next = coffer_raft_last_index(c) + 1;
  found->match = 0;
  return true;
}

uint64_t coffer_raft_member(const coffer_raft *c, unsigned place, bool *is_voter) {
  if (place >= c->raft.configuration.n) return 0;
  *is_voter = c->raft.configuration.servers[place].role == RAFT_VOTER;
  return c->raft.configuration.servers[place].id;
}

void coffer_raft_set_election_timeout(coffer_raft *c, unsigned milliseconds) {
  raft_set_election_timeout(&c->raft, milliseconds);
}

const char *coffer_raft_reason(int error) { return raft_strerror(error); }
