internal import GoTemplate
internal import Primitives

/// The functions of the Sprig library, which most templates for Kubernetes use (masterminds.github.io/sprig).
enum Sprig {
  static func table(clock: WallClock, random: RandomSource) -> FunctionTable {
    var table = FunctionTable()
    defineStrings(&table)
    defineRegularExpressions(&table)
    defineLists(&table)
    defineMaps(&table)
    defineNumbers(&table)
    defineDefaults(&table)
    defineEncodings(&table)
    definePaths(&table)
    defineVersions(&table)
    defineDates(&table, clock)
    defineRandom(&table, random)
    defineCryptography(&table, clock, random)
    lowerPrices(&table)
    return table
  }

  /// What the clock or chance decides, and what reads the environment or the network. Other functions always give the
  /// same result, except `randInt`, `shuffle` and those that make keys.
  static let nonHermetic: StringSet = [
    "date", "date_in_zone", "date_modify", "now", "htmlDate", "htmlDateInZone", "dateInZone", "dateModify",
    "randAlphaNum", "randAlpha", "randAscii", "randNumeric", "randBytes", "uuidv4",
  ]
}
