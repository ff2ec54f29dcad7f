import GoTemplate
import Primitives
import Testing

@testable import TemplateFunctions

@Suite struct FunctionSetsTests {
  /// The documented functions of the operator's templates.
  private static let vaultSecretsOperator = """
    abbrev abbrevboth add add1 add1f addf adler32sum ago all any append atoi b32dec b32enc b64dec b64enc base bcrypt \
    biggest buildCustomCert camelcase cat ceil chunk clean coalesce compact concat contains deepCopy deepEqual default \
    dict dig dir div divf duration durationRound empty ext fail first float64 floor fromJson get has hasKey hasPrefix \
    hasSuffix htpasswd indent initial initials int int64 isAbs join kebabcase keys kindIs kindOf last list lower max \
    maxf merge mergeOverwrite min minf mod mul mulf mustAppend mustChunk mustCompact mustDeepCopy mustFirst \
    mustFromJson mustHas mustInitial mustLast mustMerge mustMergeOverwrite mustPrepend mustPush mustRegexFind \
    mustRegexFindAll mustRegexMatch mustRegexReplaceAll mustRegexReplaceAllLiteral mustRegexSplit mustRest mustReverse \
    mustSlice mustToDate mustToJson mustToPrettyJson mustToRawJson mustUniq mustWithout nindent nospace omit osBase \
    osClean osDir osExt osIsAbs pick pluck plural prepend push quote randInt regexFind regexFindAll regexMatch \
    regexQuoteMeta regexReplaceAll regexReplaceAllLiteral regexSplit repeat replace rest reverse round semver \
    semverCompare seq set sha1sum sha256sum sha512sum shuffle slice snakecase sortAlpha split splitList splitn squote \
    sub subf substr swapcase ternary title toDecimal toJson toPrettyJson toRawJson toString toStrings trim trimAll \
    trimPrefix trimSuffix trimall trunc tuple typeIs typeIsLike typeOf uniq unset until untilStep untitle upper \
    urlJoin urlParse values without wrap wrapWith
    """

  @Test func vaultSecretsOperatorHasItsFunctions() {
    let expected = Self.vaultSecretsOperator.split(separator: " ").map { String($0) }
    let names = FunctionTable.vaultSecretsOperator().names
    #expect(StringSet(names) == StringSet(expected))
  }

  /// What reads the machine must not even parse.
  @Test(arguments: ["env", "expandenv", "getHostByName"])
  func nothingReadsTheMachine(_ name: String) {
    for functions in [
      FunctionTable.vaultSecretsOperator(), .externalSecretsOperator(), .consulTemplate(),
    ] {
      #expect(functions[name] == nil)
      #expect(functions["sprig_" + name] == nil)
    }
  }

  @Test func consulTemplateHasSprigWithPrefix() {
    let functions = FunctionTable.consulTemplate()
    #expect(functions["sprig_upper"] != nil)
    #expect(functions["upper"] == nil)
    for name in ["now", "date", "uuidv4", "randAlphaNum", "env"] { #expect(functions["sprig_" + name] == nil) }
  }
}
