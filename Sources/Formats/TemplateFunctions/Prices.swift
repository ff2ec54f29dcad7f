internal import GoTemplate
internal import Primitives

// Functions that are not named here have the highest price.

extension Sprig {
  static func lowerPrices(_ table: inout FunctionTable) {
    table.charge(
      .copying,
      for: """
        trimPrefix trimSuffix hasPrefix hasSuffix substr trunc plural cat squote toString toStrings join repeat
        list tuple has mustHas first mustFirst last mustLast rest mustRest initial mustInitial slice mustSlice
        append mustAppend push mustPush prepend mustPrepend reverse mustReverse uniq mustUniq without mustWithout
        compact mustCompact concat dict get set unset hasKey dig pluck pick deepCopy mustDeepCopy deepEqual
        merge mustMerge mergeOverwrite mustMergeOverwrite default empty coalesce all any ternary kindOf typeOf
        toJson mustToJson toPrettyJson mustToPrettyJson toRawJson mustToRawJson
        """)
    table.charge(
      .bytes,
      for: """
        contains replace split splitn splitList indent nindent b64enc b64dec sha1sum sha256sum sha512sum adler32sum
        keys values omit chunk mustChunk kindIs typeIs typeIsLike
        """)
    table.charge(
      .characters,
      for: """
        trim trimAll trimall upper lower title untitle nospace initials swapcase abbrev abbrevboth wrap wrapWith quote
        b32enc b32dec sortAlpha fromJson mustFromJson encryptAES decryptAES regexMatch mustRegexMatch regexFind
        mustRegexFind regexFindAll mustRegexFindAll regexReplaceAll mustRegexReplaceAll regexReplaceAllLiteral
        mustRegexReplaceAllLiteral regexSplit mustRegexSplit
        """)
  }
}

extension ConsulTemplate {
  static func lowerPrices(_ table: inout FunctionTable) {
    table.charge(
      .copying,
      for: """
        trimPrefix trimSuffix join contains in containsAll containsAny containsNone containsNotAll mergeMap
        mergeMapWithOverride executeTemplate toJSON toJSONPretty toUnescapedJSON toUnescapedJSONPretty
        """)
    table.charge(
      .bytes,
      for: """
        replaceAll indent base64Encode base64Decode base64URLEncode base64URLDecode sha256Hex md5sum hmacSHA256Hex
        """)
    table.charge(
      .characters,
      for: """
        toLower toUpper toTitle trimSpace trim split splitToMap regexMatch regexReplaceAll parseJSON parseYAML toYAML
        toTOML explodeMap
        """)
  }
}
