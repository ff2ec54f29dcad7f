"""An unset shell variable in `-var` lifts no restriction."""

import pytest

from .administrator import Administrator

METHOD = 'auth_method "approle" { type = "approle" }\n'
ROLE = METHOD + 'approle_role "approle" "ci" { token_bound_cidrs = "${var.x}" }\n'


@pytest.fixture(scope="module")
def owner(module_servers, tmp_path_factory):
    return Administrator(module_servers.start(dev=True), tmp_path_factory.mktemp("files"))


@pytest.mark.parametrize(
    ("field", "text"),
    [
        ("token_bound_cidrs", ROLE),
        ("token_bound_cidrs", 'variable "x" { default = "10.0.0.0/8" }\n' + ROLE),
        ("secret_id_bound_cidrs", METHOD + 'approle_role "approle" "ci" { secret_id_bound_cidrs = ["${var.x}"] }'),
        ("bound_claims", 'jwt_role "jwt" "ci" { bound_claims { repository = "acme/${var.x}*" } }'),
        ("allowed_domains", 'pki_role "pki" "web" { allowed_domains = "${var.x}" }'),
        ("environment", 'app "shop" { environment = "${var.x}" }'),
    ],
)
def test_an_empty_variable_in_a_restriction_is_refused(owner, field, text):
    owner.save("main.hcl", text)
    for value in ("", ","):
        owner.run(f"config apply -var x={value} main.hcl", status=1, says=['"x" is empty', f'restriction "{field}"'])


def test_an_empty_variable_is_valid_if_declared_so_or_in_another_field(owner):
    owner.save(
        "main.hcl", 'variable "x" { default = "" }\n' + ROLE + 'mount "kv" {\ntype = "kv"\ndescription = "${var.y}"\n}'
    )
    owner.run("config apply -var x= -var y= main.hcl")
    assert not owner.read("auth/approle/role/ci")["token_bound_cidrs"]
