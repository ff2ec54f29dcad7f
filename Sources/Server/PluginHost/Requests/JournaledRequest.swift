internal import EngineAPI
internal import Primitives

/// One request in a `RequestJournal`.
final class JournaledRequest: PluginOperation {
  private struct State {
    /// That of its entry, once it has one.
    var name: String?
    var isSettled: Bool = false
    var hasEnded: Bool = false
  }

  private let entry: RequestJournal.Entry
  private let journal: RequestJournal
  private let ticket: PluginCalls.Ticket
  private let refusedWrites: Int
  private let state: Locked<State> = Locked(State())

  init(_ entry: RequestJournal.Entry, in journal: RequestJournal, ticket: PluginCalls.Ticket, refusedWrites: Int) {
    self.entry = entry
    self.journal = journal
    self.ticket = ticket
    self.refusedWrites = refusedWrites
  }

  /// An error can drop a reply on its way to the kernel.
  deinit { end() }

  /// Stores the entry, so that the request is also reported if this node cannot do that.
  func store() throws {
    guard state.withLock({ $0.name == nil }) else { return }
    let name = journal.newName()
    state.withLock { $0.name = name }
    try journal.store(entry, as: name)
  }

  /// The same before the plugin gets the request. If that fails, it could not store its result either.
  func storeOrEnd() throws {
    do { try store() } catch {
      settle()
      end()
      throw error
    }
  }

  func settle() { state.withLock { $0.isSettled = true } }

  func end() {
    let last = state.withLock { state in
      defer { state.hasEnded = true }
      return state
    }
    if last.hasEnded { return }
    journal.end(entry, named: last.name, isSettled: last.isSettled, refusedWrites: refusedWrites)
    ticket.end()
  }
}
