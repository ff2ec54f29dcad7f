internal import Cryptography
internal import EnvironmentText
internal import GoTemplate
internal import JSONText
internal import Primitives
internal import SecretMemory

extension ConsulTemplate {
  static func defineEncodings(_ table: inout FunctionTable) {
    for (suffix, alphabet) in [("", Base64.Alphabet.standard), ("URL", .url)] {
      table.define("base64\(suffix)Encode", [.string]) { call throws(TemplateError) in
        .string(Base64.encode(call.string(0).bytes, alphabet: alphabet))
      }
      table.define("base64\(suffix)Decode", [.string]) { call throws(TemplateError) in
        do throws(Base64.Corrupt) {
          return .string(ByteString(try Base64.decode(call.text(0), alphabet: alphabet, strayBits: true)))
        } catch { throw TemplateError("\(call.name): illegal base64 data at input byte \(error.offset)") }
      }
    }
    table.define("sha256Hex", [.string]) { call throws(TemplateError) in
      .string(Hex.encode(HashFunction.sha256.digest(of: call.string(0).bytes)))
    }
    table.define("md5sum", [.string]) { call throws(TemplateError) in
      .string(Hex.encode(try Checksum.md5(call.string(0).bytes)))
    }
    table.define("hmacSHA256Hex", [.string, .string]) { call throws(TemplateError) in
      let key = HMACKey(SecretBytes(copying: call.string(1).bytes))
      return .string(Hex.encode(key.authenticate(call.string(0).bytes)))
    }
    defineDocuments(&table)
  }

  private static func defineDocuments(_ table: inout FunctionTable) {
    for (name, escapesHTML) in [("toJSON", true), ("toUnescapedJSON", false)] {
      table.define(name, [.any]) { call throws(TemplateError) in
        .string(try JSONEncoding.text(call[0], escapesHTML: escapesHTML, call))
      }
      table.define(name + "Pretty", [.any]) { call throws(TemplateError) in
        .string(try JSONEncoding.text(call[0], escapesHTML: escapesHTML, indentation: "  ", call))
      }
    }
    table.define("toEnv", [.any]) { call throws(TemplateError) in
      let text = try JSONEncoding.text(call[0], escapesHTML: false, call)
      guard let data = (try? JSONParser.parse(text.bytes))?.objectValue else {
        throw TemplateError("toEnv: expected the data of a secret")
      }
      do throws(SecretVariables.Refusal) {
        return .string(try SecretVariables(SecretVariables.fields(in: data)).exports)
      } catch { throw TemplateError("toEnv: \(error)") }
    }
    table.define("toYAML", [.any]) { call throws(TemplateError) in
      .string(ByteSearch.trimSpace(try YAMLEncoding.text(call[0], call).bytes))
    }
    table.define("toTOML", [.any]) { call throws(TemplateError) in
      .string(ByteSearch.trimSpace(try TOMLEncoding.text(call[0], call).bytes))
    }
    table.define("parseJSON", [.string]) { call throws(TemplateError) in
      if call.string(0).bytes.isEmpty { return .map([:]) }
      return try JSONDocument.parse(call, 0)
    }
    table.define("parseYAML", [.string]) { call throws(TemplateError) in
      if call.string(0).bytes.isEmpty { return .map([:]) }
      return try YAMLParsing.parse(call, 0) ?? .null
    }
  }
}
