internal import Primitives
package import SealAPI

/// A seal with its name in the configuration. Wrapped root keys are stored with this name.
package struct NamedSeal: Sendable {
  package var name: String
  package var seal: any Seal
  /// The seal that results if environment variables override its stanza, even with several seals of one type. The
  /// root key may be wrapped only for it. Nil if it would be the same as `seal`.
  package var overridden: (any Seal)?
  /// The seal with what its secret files contain now, as a restart would make it. Nil if it has no such files.
  package var afterRestart: (any Seal)?

  package init(name: String, seal: any Seal) {
    self.name = name
    self.seal = seal
  }

  /// The seal that must be able to unwrap a root key.
  var unsealing: any Seal { afterRestart ?? seal }

  var variants: [any Seal] { [seal, overridden, afterRestart].compactMap { $0 } }

  /// The same with a timeout for all calls.
  var timed: NamedSeal {
    var named = NamedSeal(name: name, seal: TimedSeal(seal))
    named.overridden = overridden.map { TimedSeal($0) }
    named.afterRestart = afterRestart.map { TimedSeal($0) }
    return named
  }

  /// The seal and then `overridden`, in the order in which they are asked to unwrap.
  package var readings: [NamedSeal] { [self] + (overridden.map { [NamedSeal(name: name, seal: $0)] } ?? []) }
}
