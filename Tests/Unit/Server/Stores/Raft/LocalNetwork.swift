import Consensus
import Primitives
import RaftStore

/// Connects stores of one process. A closed store or one that is cut off gets nothing.
final class LocalNetwork: ClusterNetwork {
  private struct Node {
    let store: RaftStore
    var messages: [[UInt8]] = []
    var isCutOff = false
  }

  private let nodes = ConditionLocked<[NodeID: Node]>([:])

  func connect(_ id: NodeID, _ store: RaftStore) {
    nodes.update { $0[id] = Node(store: store) }
    BackgroundThread { [nodes] in
      while true {
        let messages = nodes.wait { nodes -> [[UInt8]]? in
          guard let node = nodes[id], node.store === store else { return [] }
          if node.messages.isEmpty { return nil }
          nodes[id]?.messages = []
          return node.messages
        }
        guard let messages, !messages.isEmpty else { return }
        store.receive(messages.compactMap { $0.withUnsafeBytes { Envelope($0) } })
      }
    }?.detach()
  }

  func disconnect(_ id: NodeID) {
    let others = nodes.update { nodes -> [RaftStore] in
      nodes[id] = nil
      return nodes.values.map(\.store)
    }
    for other in others { other.lost(id) }
  }

  func cutOff(_ id: NodeID, _ isCutOff: Bool) { nodes.update { $0[id]?.isCutOff = isCutOff } }

  func send(_ envelope: Envelope, to member: Member) {
    nodes.withLock { nodes in
      if nodes[envelope.sender]?.isCutOff != true, nodes[member.id]?.isCutOff != true {
        nodes[member.id]?.messages.append(envelope.encoded)
      }
    }
  }

  func flush() { nodes.update { _ in } }

  func fetchState(from member: Member, receive: (ArraySlice<UInt8>) -> Bool) {
    guard let store = nodes.withLock({ $0[member.id]?.store }) else { return }
    struct Ended: Error {}
    try? store.sendState { part in
      // Parts do not end where values do.
      for start in stride(from: 0, to: part.count, by: 1000) {
        guard receive(part[start..<min(part.count, start + 1000)]) else { throw Ended() }
      }
    }
  }
}
