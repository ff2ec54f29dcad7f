internal import GoTemplate
internal import Primitives

/// The functions of consul-template that need no server, file or process
/// (github.com/hashicorp/consul-template/blob/main/docs/templating-language.md).
enum ConsulTemplate {
  static func table(clock: WallClock) -> FunctionTable {
    var table = FunctionTable()
    defineStrings(&table)
    defineEncodings(&table)
    defineNumbers(&table)
    defineLists(&table)
    defineStructures(&table, clock)
    defineServers(&table)
    lowerPrices(&table)
    return table
  }
}
