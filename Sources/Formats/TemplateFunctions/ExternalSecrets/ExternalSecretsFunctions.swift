internal import GoTemplate
internal import Primitives

/// The functions that the External Secrets Operator adds to Sprig
/// (external-secrets.io/latest/guides/templating/#helper-functions).
enum ExternalSecretsFunctions {
  static func table() -> FunctionTable {
    var table = FunctionTable()
    defineArchives(&table)
    defineCertificates(&table)
    defineKeys(&table)
    table.define("hexdec", [.string]) { call throws(TemplateError) in
      guard let bytes = Hex.decode(call.text(0)) else { throw TemplateError("the text is not hexadecimal") }
      return .string(ByteString(bytes))
    }
    // Errors give an empty result.
    table.define("toYaml", [.any]) { call throws(TemplateError) in
      let text = (try? YAMLEncoding.text(call[0], call)) ?? ""
      return .string(TextLayout.withoutSuffix("\n", text))
    }
    table.define("fromYaml", [.string]) { call throws(TemplateError) in
      do throws(TemplateError) {
        let value = try YAMLParsing.parseAsJSON(call, 0)
        if case .map(let map)? = value { return .map(map) }
        if value?.isNull ?? true { return .map([:]) }
        throw TemplateError("the YAML document is not a map")
      } catch { return .map(["Error": .string(error.message)]) }
    }
    table.charge(.characters, for: "hexdec toYaml fromYaml")
    return table
  }
}
