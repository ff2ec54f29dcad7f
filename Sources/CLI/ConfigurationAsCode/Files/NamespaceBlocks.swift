internal import HCL
internal import JSONText
internal import Primitives

/// A block with its file.
struct PlacedBlock {
  let item: HCLItem
  let file: String

  var position: FilePosition { FilePosition(file: file, line: item.line) }
}

/// Collects the `namespace` blocks of one level. Several blocks, also in different files, can fill one namespace.
struct NamespaceBlocks {
  private static let reservedNames: StringSet = ["root", "sys", "audit", "auth", "cubbyhole", "identity", "api-lock"]

  private var byName: StringMap<(object: ConfigurationObject, blocks: [PlacedBlock])> = [:]

  var all: [(object: ConfigurationObject, blocks: [PlacedBlock])] { byName.keys.sorted().compactMap { byName[$0] } }

  mutating func add(_ block: PlacedBlock, _ reader: BlockReader) throws(ConfigurationFileError) {
    guard case .block(let labels, let body) = block.item.content else {
      throw ConfigurationFileError("\"namespace\" must be a block", at: block.position)
    }
    let fields = HCLBody(items: body.items.filter(Self.isField))
    let own = HCLItem(
      key: block.item.key, content: .block(labels: labels, body: fields), line: block.item.line,
      column: block.item.column, assignmentLine: 0)
    var object = try reader.object(own, at: block.position)
    if Self.reservedNames.contains(object.name) || object.name.containsByte(where: { "/ +*".utf8.contains($0) }) {
      throw ConfigurationFileError(
        "\(HCLText.quoted(object.name)) cannot be the name of a namespace. It must be one segment that the server does "
          + "not reserve, without blanks, + or *", at: block.position)
    }
    if let earlier = byName[object.name]?.object, !earlier.fields.isEmpty {
      guard object.fields.isEmpty else {
        throw ConfigurationFileError("another block already sets the fields of \(object.title)", at: block.position)
      }
      object = earlier
    }
    let contents = body.items.filter { !Self.isField($0) }.map {
      PlacedBlock(item: $0, file: block.file)
    }
    let blocks = (byName[object.name]?.blocks ?? []) + contents
    byName[object.name] = (object, blocks)
  }

  private static func isField(_ item: HCLItem) -> Bool {
    if case .attribute = item.content { true } else { item.key == "custom_metadata" }
  }
}
