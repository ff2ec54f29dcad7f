import EngineFixture
import LDAPClient
import Primitives
import SecretMemory

@testable import LDAPMethod

/// A directory for tests. It knows passwords by name and entries by search, and records everything that it is asked.
final class ScriptedDirectory: DirectorySession, Sendable {
  struct State {
    var passwords: StringMap<String> = [:]
    /// By base and filter.
    var entries: StringMap<[DirectoryEntry]> = [:]
    var binds: [String] = []
    var filters: [String] = []
    /// What `modify` and every later operation throw.
    var failure: LDAPError?
  }

  let state = Locked(State())

  func add(_ name: String, password: String, at search: String, attribute: String) {
    state.withLock { state in
      let entry = DirectoryEntry(name: name, values: [Array(attribute.utf8)])
      state.passwords[name] = password
      state.entries[search, default: []].append(entry)
      state.entries[name + "?(objectClass=*)"] = [entry]
    }
  }

  func bind(_ name: String, password: SecretBytes) throws(LDAPError) {
    let isRight = state.withLock { state in
      state.binds.append(name)
      let expected = name.isEmpty ? "" : state.passwords[name]
      return expected.map { SecretBytes(copying: $0.utf8) == password } ?? false
    }
    if !isRight { throw LDAPError(.invalidCredentials, "Invalid credentials") }
  }

  func search(_ search: DirectorySearch) throws(LDAPError) -> [DirectoryEntry] {
    state.withLock { state in
      state.filters.append(search.filter)
      return state.entries[search.base + "?" + search.filter] ?? []
    }
  }

  func modify(_ name: String, _ changes: [AttributeChange]) throws(LDAPError) {
    let failure = state.withLock { state in
      for value in changes.flatMap(\.values) {
        state.passwords[name] = value.withBytes { String(decoding: $0, as: UTF8.self) }
      }
      return state.failure
    }
    if let failure { throw failure }
  }

  func add(_ name: String, _ attributes: [AttributeChange]) throws(LDAPError) { throw LDAPError(.refused, "read-only") }
  func delete(_ name: String) throws(LDAPError) { throw LDAPError(.refused, "read-only") }
}

typealias MountedLDAP = MountedFixture<LDAPMethod>

extension MountedFixture where E == LDAPMethod {
  convenience init(_ directory: ScriptedDirectory) {
    self.init("auth/ldap/") { context in
      LDAPMethod(context: context) { (_: LDAPSettings) throws(LDAPError) in directory }
    }
  }
}
