internal import GoTemplate
internal import JSONText
internal import Primitives

extension Sprig {
  static func defineEncodings(_ table: inout FunctionTable) {
    table.define("b64enc", [.string]) { call throws(TemplateError) in .string(Base64.encode(call.string(0).bytes)) }
    table.define("b32enc", [.string]) { call throws(TemplateError) in .string(Base32.encode(call.string(0).bytes)) }
    // Errors are part of the result, not of the template.
    table.define("b64dec", [.string]) { call throws(TemplateError) in
      do throws(Base64.Corrupt) {
        return .string(ByteString(try Base64.decode(call.text(0), strayBits: true)))
      } catch { return .string("illegal base64 data at input byte \(error.offset)") }
    }
    table.define("b32dec", [.string]) { call throws(TemplateError) in
      let text = call.text(0)
      do throws(Base32.Corrupt) {
        // Go accepts capitals only, with padding.
        if let small = text.utf8.enumerated().first(where: { $0.element >= 97 }) {
          throw Base32.Corrupt(offset: small.offset)
        }
        return .string(ByteString(try Base32.decode(text)))
      } catch { return .string("illegal base32 data at input byte \(error.offset)") }
    }
    defineWithMust(&table, ["toJson"], [.any]) { call throws(TemplateError) in
      .string(try JSONEncoding.text(call[0], call))
    }
    defineWithMust(&table, ["toPrettyJson"], [.any]) { call throws(TemplateError) in
      .string(try JSONEncoding.text(call[0], indentation: "  ", call))
    }
    defineWithMust(&table, ["toRawJson"], [.any]) { call throws(TemplateError) in
      .string(try JSONEncoding.text(call[0], escapesHTML: false, call))
    }
    table.define("fromJson", [.string]) { call throws(TemplateError) in (try? JSONDocument.parse(call, 0)) ?? .null }
    table.define("mustFromJson", [.string]) { call throws(TemplateError) in try JSONDocument.parse(call, 0) }
  }
}
