app "shop" {
  repository = "acme/shop"
  database   = "main"
  grants     = ["shop"]

  value "key" { description = "of the parcel service" }
}
