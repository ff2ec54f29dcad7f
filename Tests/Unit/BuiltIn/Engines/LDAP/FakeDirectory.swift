import EngineAPI
import EngineFixture
import JSONText
import LDAPClient
import MemoryStore
import Primitives
import SecretMemory
import Testing

@testable import LDAPEngine

/// A directory with entries and their passwords.
final class FakeDirectory: DirectorySession, Sendable {
  struct State {
    /// Passwords by the name of the entry.
    var entries: StringMap<String> = ["cn=vault": "vault-pw"]
    /// What the next changes throw, in order. Nil for success.
    var failures: [LDAPError?] = []
    /// Whether changes that fail have an effect.
    var failsAfterwards = false
    var isAway = false
    var isActiveDirectory = false
    var ignoresPasswords = false
    var changedAttributes: [String] = []
  }

  let state = Locked(State())

  init(_ names: String...) {
    state.withLock { state in for name in names { state.entries["uid=" + name] = name + "-pw" } }
  }

  func password(_ name: String) -> String? { state.withLock { $0.entries["uid=" + name] } }

  func bind(_ name: String, password: SecretBytes) throws(LDAPError) {
    let text = password.withBytes { String(decoding: $0, as: UTF8.self) }
    guard state.withLock({ $0.entries[name] }) == text else {
      throw LDAPError(.invalidCredentials, "Invalid credentials")
    }
  }

  func search(_ search: DirectorySearch) throws(LDAPError) -> [DirectoryEntry] {
    if search.attribute == "supportedCapabilities", state.withLock({ $0.isActiveDirectory }) {
      return [DirectoryEntry(name: "", values: [Array("1.2.840.113556.1.4.800".utf8)])]
    }
    let name = "uid=" + search.filter.dropFirst("(uid=".utf8.count).dropLast()
    return state.withLock { $0.entries[name] } == nil ? [] : [DirectoryEntry(name: name, values: [])]
  }

  private func change(_ body: (inout State) -> LDAPError?) throws(LDAPError) {
    let error = state.withLock { state -> LDAPError? in
      let failure = state.failures.isEmpty ? nil : state.failures.removeFirst()
      if let failure, !state.failsAfterwards { return failure }
      return body(&state) ?? failure
    }
    if let error { throw error }
  }

  func modify(_ name: String, _ changes: [AttributeChange]) throws(LDAPError) {
    try change { state in
      guard state.entries[name] != nil else { return LDAPError(.notFound, "No such object") }
      state.changedAttributes += changes.map(\.attribute)
      let attribute = state.isActiveDirectory ? "unicodePwd" : "userPassword"
      for change in changes where change.attribute == attribute && !state.ignoresPasswords {
        state.entries[name] = change.values.first?.withBytes {
          String(decoding: $0.filter { ![0, 34].contains($0) }, as: UTF8.self)
        }
      }
      return nil
    }
  }

  func add(_ name: String, _ attributes: [AttributeChange]) throws(LDAPError) {
    try change { state in
      if state.entries[name] != nil { return LDAPError(.alreadyExists, "Already exists") }
      let password = attributes.first { $0.attribute == "userPassword" }?.values.first
      state.entries[name] = password?.withBytes { String(decoding: $0, as: UTF8.self) } ?? ""
      return nil
    }
  }

  func delete(_ name: String) throws(LDAPError) {
    try change { state in
      state.entries.removeValue(forKey: name) == nil ? LDAPError(.notFound, "No such object") : nil
    }
  }
}

typealias MountedLDAP = MountedFixture<LDAPMount>

extension MountedFixture where E == LDAPMount {
  convenience init(_ directory: FakeDirectory, store: MemoryStore = MemoryStore()) throws {
    self.init("ldap/", store: store) { context in
      LDAPMount(context: context) { (_: LDAPSettings) throws(LDAPError) in
        if directory.state.withLock({ $0.isAway }) { throw LDAPError(.unreachable, "Connection refused") }
        return directory
      }
    }
    let configuration: JSONObject = ["binddn": "cn=vault", "bindpass": "vault-pw", "userattr": "uid"]
    #expect(try call(.update, "config", configuration).status == 204)
  }
}
