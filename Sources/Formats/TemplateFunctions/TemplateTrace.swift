package import GoTemplate
package import Primitives

/// Records what the result of a template depends on: entries of its data, the clock, and chance.
package final class TemplateTrace: Sendable {
  private struct Uses {
    var clock: Bool = false
    var chance: Bool = false
  }

  /// The functions that take their random numbers from OpenSSL.
  private static let keyMakers: [String] = [
    "genPrivateKey", "pemToPkcs12", "pemToPkcs12Pass", "fullPemToPkcs12", "fullPemToPkcs12Pass",
    "pemTruststoreToPKCS12", "pemTruststoreToPKCS12Pass",
  ]

  /// For the templates whose results are traced.
  package let functions: FunctionTable
  private let uses: Locked<Uses>

  package init(functions make: (WallClock, RandomSource) -> FunctionTable) {
    let uses = Locked(Uses())
    let clock = WallClock {
      uses.withLock { $0.clock = true }
      return WallClock.system.now()
    }
    let random = RandomSource { buffer in
      uses.withLock { $0.chance = true }
      RandomSource.system.fill(buffer)
    }
    var functions = make(clock, random)
    for name in Self.keyMakers {
      guard let function = functions[name] else { continue }
      functions.define(name, function.parameters, rest: function.rest) { call throws(TemplateError) in
        uses.withLock { $0.chance = true }
        return try function.body(call)
      }
    }
    self.functions = functions
    self.uses = uses
  }

  package var usesClock: Bool { uses.withLock { $0.clock } }
  package var usesChance: Bool { uses.withLock { $0.chance } }

  /// Call it before each template, and look at `TemplateMap.reads` afterwards. Once a template has changed the data,
  /// the later ones depend on all that it depends on.
  package func begin(reading data: [TemplateMap]) {
    if data.contains(where: \.isChanged) { return }
    uses.withLock { $0 = Uses() }
    for map in data { map.recordReads() }
  }
}
