internal import Agent
internal import CommandFramework
internal import Injector
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions
internal import ServerConfiguration
internal import ServerProblems

/// `Scripts/reference` makes pages of this output, of `-help` and of a server's OpenAPI document.
struct PrintReferenceCommand: Command {
  let words = ["print", "reference"]
  let synopsis = "Print all settings, annotations, metrics, problems and Kubernetes resources as JSON"
  let details = """
    Prints what this version of the program knows, with descriptions. It needs no server.

        $ coffer print reference | jq '.server["audit_files"]'
    """
  let sharedFlags: SharedFlags = []

  func run(_ call: Invocation) throws(CommandFailure) {
    let definitions = ResourceFamily.allCases.flatMap(\.definitions)
    let reference: JSONObject = [
      "server": Self.groups(ServerStanzas.all.map { ($0, $1) }, Self.support),
      "agent": Self.groups(AgentStanzas.all, Self.support),
      "annotations": Self.groups(AnnotationCatalog.groups.map { ($0, $1) }) { .string($0) },
      "metrics": Self.groups(MetricCatalog.groups.map { ($0, $1) }) { .string($0) },
      "problems": .array(ProblemKind.allCases.map(Self.problem)),
      "resources": .array(definitions.map { .object($0.object.spec) }),
    ]
    call.print(IndentedJSON.text(.object(reference)))
  }

  /// The groups keep their order. Their entries are sorted by name.
  private static func groups<Entry>(_ groups: [(String, StringMap<Entry>)], _ json: (Entry) -> JSONValue) -> JSONValue {
    var all = JSONObject()
    for (title, entries) in groups {
      all[title] = .object(JSONObject(entries.sorted { $0.key < $1.key }.map { ($0.key, json($0.value)) }))
    }
    return .object(all)
  }

  private static func problem(_ kind: ProblemKind) -> JSONValue {
    [
      "kind": .string(kind.rawValue), "severity": .string(kind.severity.rawValue), "summary": .string(kind.summary),
      "runbook": .string(kind.runbook), "alert": kind.has(.pages) ? "page" : "ticket",
    ]
  }

  private static func support(_ key: KeySupport) -> JSONValue {
    switch key {
    case .used(let description): ["description": .string(description)]
    case .withoutEffect(let reason): ["without_effect": .string(reason)]
    case .unsupported(let reason): ["unsupported": .string(reason)]
    }
  }
}
