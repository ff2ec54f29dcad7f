internal import CExpat
internal import Primitives

struct XMLElement {
  var name: String = ""
  var children: [XMLElement] = []
  var characters: [UInt8] = []

  /// Nil if the element contains others.
  var text: String? { children.isEmpty ? String(decoding: characters, as: UTF8.self) : nil }
}

/// Builds a tree of elements from Expat's events.
final class XMLParser {
  /// No response of a cloud service is deeper. This also limits recursion over the tree.
  private static let maxDepth: Int = 16

  private let expat: XML_Parser
  /// The innermost open element, or the document itself.
  private var current: XMLElement = XMLElement()
  private var ancestors: [XMLElement] = []

  private init(_ expat: XML_Parser) { self.expat = expat }

  deinit { XML_ParserFree(expat) }

  /// The content of the document. Nil if it is not well-formed, has a DOCTYPE or is too deep.
  static func parse(_ text: ArraySlice<UInt8>) -> [XMLElement]? {
    guard let count = Int32(exactly: text.count), let expat = XML_ParserCreate("UTF-8") else {
      return nil
    }
    let parser = XMLParser(expat)
    XML_SetUserData(expat, Unmanaged.passUnretained(parser).toOpaque())
    // Only a DOCTYPE can declare entities, which could name files or expand to any size.
    XML_SetStartDoctypeDeclHandler(expat) { data, _, _, _, _ in XMLParser.from(data)?.stop() }
    XML_SetStartElementHandler(expat) { data, name, _ in
      if let name { XMLParser.from(data)?.open(String(cString: name)) }
    }
    XML_SetEndElementHandler(expat) { data, _ in XMLParser.from(data)?.close() }
    XML_SetCharacterDataHandler(expat) { data, start, count in
      XMLParser.from(data)?.current.characters += UnsafeRawBufferPointer(start: start, count: Int(count))
    }
    let status = text.withUnsafeBytes { XML_Parse(expat, $0.baseAddress, count, 1) }
    return status == XML_STATUS_OK ? parser.current.children : nil
  }

  private static func from(_ userData: UnsafeMutableRawPointer?) -> XMLParser? {
    userData.map { Unmanaged<XMLParser>.fromOpaque($0).takeUnretainedValue() }
  }

  private func open(_ name: String) {
    ancestors.append(current)
    current = XMLElement(name: name)
    if ancestors.count > Self.maxDepth { stop() }
  }

  private func close() {
    guard var parent = ancestors.popLast() else { return }
    if coffer_expat_has_end_tag(expat) { parent.children.append(current) }
    current = parent
  }

  private func stop() { XML_StopParser(expat, 0) }
}
