internal import Primitives

/// What nodes tell each other to agree on the log.
package enum PeerMessage: Sendable, Equatable {
  case append(AppendEntries)
  case appendResult(AppendResult)
  case voteRequest(VoteRequest)
  case voteResult(VoteResult)
  case snapshotOffer(SnapshotOffer)
  case timeoutNow(TimeoutNow)
  case confirm(ConfirmationRound)
  case confirmed(ConfirmationRound)
  case readIndexRequest(ConfirmationRound)
  case readIndex(ReadIndex)
  case loss(LossNotice)

  package var term: UInt64 {
    switch self {
    case .append(let message): message.term
    case .appendResult(let message): message.term
    case .voteRequest(let message): message.term
    case .voteResult(let message): message.term
    case .snapshotOffer(let message): message.term
    case .timeoutNow(let message): message.term
    case .confirm(let message), .confirmed(let message), .readIndexRequest(let message): message.term
    case .readIndex(let message): message.term
    case .loss(let message): message.term
    }
  }
}

/// New entries from the leader, or a heartbeat without any.
package struct AppendEntries: Sendable, Equatable {
  package var term: UInt64
  /// The entry before the new ones.
  package var previous: LogPosition
  /// The last entry that the leader knows to be committed.
  package var commit: UInt64
  package var entries: [LogEntry]

  package init(term: UInt64, previous: LogPosition, commit: UInt64, entries: [LogEntry]) {
    self.term = term
    self.previous = previous
    self.commit = commit
    self.entries = entries
  }

  /// Messages with these entries that a follower can take. The library files a change of the members under the wrong
  /// index if it comes after another new entry, so it travels alone.
  /// - Parameter byteLimit: the size of a message, if it has more than one entry.
  package func split(byteLimit: Int) -> [AppendEntries] {
    var messages: [AppendEntries] = []
    var bytes = 0
    for entry in entries {
      let isAlone = entry.kind == .configuration || messages.last?.entries.last?.kind == .configuration
      if messages.isEmpty || isAlone || bytes + entry.payload.count > byteLimit {
        let previous = messages.last?.entries.last?.position ?? previous
        messages.append(AppendEntries(term: term, previous: previous, commit: commit, entries: []))
        bytes = 0
      }
      messages[messages.count - 1].entries.append(entry)
      bytes += entry.payload.count
    }
    return messages.isEmpty ? [self] : messages
  }
}

/// How a node gets on with writing its log. The numbers are part of the format.
package enum DiskState: UInt8, Sendable {
  case busy = 0
  /// It has stored all that it got.
  case idle = 1
  /// A write has not ended for seconds.
  case stalled = 2
  case full = 3

  package var isBlocked: Bool { self == .stalled || self == .full }
}

package struct AppendResult: Sendable, Equatable {
  package var term: UInt64
  /// The entry before the new ones, if the follower lacks it. Otherwise 0.
  package var rejected: UInt64
  /// The last entry that the follower has on disk.
  package var last: UInt64
  /// False while the follower is sealed.
  package var mayLead: Bool
  /// The follower should lead only if no other node can.
  package var isReluctant = false
  package var disk = DiskState.busy

  package init(term: UInt64, rejected: UInt64, last: UInt64, mayLead: Bool) {
    self.term = term
    self.rejected = rejected
    self.last = last
    self.mayLead = mayLead
  }
}

package struct VoteRequest: Sendable, Equatable {
  package var term: UInt64
  package var last: LogPosition
  /// The leader itself asked for this election.
  package var disruptsLeader: Bool
  /// Only asks whether an election could succeed.
  package var isPreVote: Bool

  package init(term: UInt64, last: LogPosition, disruptsLeader: Bool, isPreVote: Bool) {
    self.term = term
    self.last = last
    self.disruptsLeader = disruptsLeader
    self.isPreVote = isPreVote
  }
}

package struct VoteResult: Sendable, Equatable {
  package var term: UInt64
  package var isGranted: Bool
  package var isPreVote: Bool

  package init(term: UInt64, isGranted: Bool, isPreVote: Bool) {
    self.term = term
    self.isGranted = isGranted
    self.isPreVote = isPreVote
  }
}

/// The leader no longer has the entries that the follower needs. The follower fetches the leader's state.
package struct SnapshotOffer: Sendable, Equatable {
  package var term: UInt64
  package var position: LogPosition

  package init(term: UInt64, position: LogPosition) {
    self.term = term
    self.position = position
  }
}

/// The follower has refused entries as if it lacked some that it has confirmed.
package struct LossNotice: Sendable, Equatable {
  package var term: UInt64
  /// The last entry that the follower has confirmed.
  package var confirmed: UInt64
  /// A log with this entry has all that can depend on the follower's confirmations.
  package var needed: LogPosition

  package init(term: UInt64, confirmed: UInt64, needed: LogPosition) {
    self.term = term
    self.confirmed = confirmed
    self.needed = needed
  }
}

/// The leader hands leadership over to the receiver.
package struct TimeoutNow: Sendable, Equatable {
  package var term: UInt64
  package var last: LogPosition

  package init(term: UInt64, last: LogPosition) {
    self.term = term
    self.last = last
  }
}

/// The leader asks whether the others still know no newer one, so that reads see all acknowledged writes.
package struct ConfirmationRound: Sendable, Equatable {
  package var term: UInt64
  package var number: UInt64

  package init(term: UInt64, number: UInt64) {
    self.term = term
    self.number = number
  }
}

/// The leader's response to a follower that wants to serve reads. They see all acknowledged writes when the follower
/// has applied this entry.
package struct ReadIndex: Sendable, Equatable {
  package var term: UInt64
  /// The number of the follower's request.
  package var number: UInt64
  package var position: LogPosition

  package init(term: UInt64, number: UInt64, position: LogPosition) {
    self.term = term
    self.number = number
    self.position = position
  }
}
