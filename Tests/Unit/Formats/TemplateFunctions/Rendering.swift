import GoTemplate
import Primitives

/// Renders a template with functions of one of the products.
func render(
  _ text: String, _ data: StringMap<TemplateValue> = [:], _ functions: FunctionTable = .externalSecretsOperator(),
  limits: TemplateLimits = .default
) throws(TemplateError) -> String {
  var templates = TemplateSet(functions: functions)
  try templates.parse("t", text)
  return try templates.render("t", .map(data), limits: limits).text
}
