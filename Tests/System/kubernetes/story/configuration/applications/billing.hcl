app "billing" {
  repository = "acme/billing"
  database   = "main"
  grants     = ["billing"]

  value "key" { description = "of the payment service" }
}
