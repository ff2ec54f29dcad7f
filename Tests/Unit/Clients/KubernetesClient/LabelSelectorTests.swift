import KubernetesClient
import Primitives
import Testing

struct LabelSelectorTests {
  private let labels: StringMap<String> = ["team": "core", "env": "prod"]

  @Test(arguments: [
    "{}", #"{"matchLabels":{"team":"core","env":"prod"}}"#, "matchLabels:\n  team: core\n  env: \"prod\"\n",
    "matchLabels: {team: core}",
    #"{"matchExpressions":[{"key":"team","operator":"In","values":["x","core"]}]}"#,
    #"{"matchExpressions":[{"key":"team","operator":"NotIn","values":["x"]},{"key":"env","operator":"Exists"}]}"#,
    #"{"matchExpressions":[{"key":"zone","operator":"DoesNotExist"}]}"#,
    #"{"matchExpressions":[{"key":"zone","operator":"NotIn","values":["x"]}]}"#,
  ]) func matches(text: String) throws { #expect(try LabelSelector(text).matches(labels)) }

  @Test(arguments: [
    #"{"matchLabels":{"team":"core","env":"test"}}"#, "matchLabels:\n  zone: a",
    #"{"matchExpressions":[{"key":"zone","operator":"In","values":["core"]}]}"#,
    #"{"matchExpressions":[{"key":"team","operator":"NotIn","values":["core"]}]}"#,
    #"{"matchExpressions":[{"key":"team","operator":"DoesNotExist"}]}"#,
    #"{"matchLabels":{"team":"core"},"matchExpressions":[{"key":"zone","operator":"Exists"}]}"#,
  ]) func doesNotMatch(text: String) throws { #expect(try !LabelSelector(text).matches(labels)) }

  // What is not understood must not be ignored: that could match more objects.
  @Test(arguments: [
    "[]", "team=core", #"{"x":1}"#, #"{"matchLabels":{"team":1}}"#, #"{"matchLabels":[]}"#,
    #"{"matchExpressions":[{"key":"team","operator":"In"}]}"#,
    #"{"matchExpressions":[{"key":"team","operator":"Exists","values":["x"]}]}"#,
    #"{"matchExpressions":[{"key":"team","operator":"Like","values":["x"]}]}"#,
    "", "matchLabels:", "matchLabels:\nteam: core", "matchLabels:\n  team: core\nmatchExpressions:\n  - key: x",
    "matchLabels:\n  - team", "matchLabels:\n  team: {a: b}",
  ]) func isRefused(text: String) { #expect(throws: LabelSelector.Invalid.self) { try LabelSelector(text) } }

  @Test func keepsTheSpellingAndDropsNoRequirement() throws {
    #expect(try LabelSelector("matchLabels: {y: 007}").matches(["y": "007"]))
    #expect(throws: LabelSelector.Invalid.self) { try LabelSelector("matchLabels: {a: b}\nmatchLabels: {}") }
  }
}
