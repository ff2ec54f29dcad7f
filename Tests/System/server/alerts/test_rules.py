"""The alert rules in Deploy/Monitoring."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

from harness.paths import ROOT
from harness.programs import find

MONITORING = ROOT / "Deploy/Monitoring"
RULES = ["server-alerts.yaml", "operator-alerts.yaml", "configuration-alerts.yaml"]


def promtool(*words, folder):
    done = subprocess.run([find("promtool"), *words], cwd=folder, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


def test_the_rules_are_valid():
    promtool("check", "rules", *RULES, folder=MONITORING)


@pytest.mark.parametrize("part", ["server", "configuration"])
def test_the_rules_fire_when_they_should(part, tmp_path):
    shutil.copy(MONITORING / f"{part}-alerts.yaml", tmp_path)
    shutil.copy(Path(__file__).with_name(f"{part}.yaml"), tmp_path)
    promtool("test", "rules", f"{part}.yaml", folder=tmp_path)


@pytest.mark.parametrize("name", RULES)
def test_each_alert_links_to_a_runbook(name):
    titles = re.findall(r"^## (.*)", (ROOT / "docs/operate/runbooks.md").read_text(), re.M)
    links = [f'runbook: "docs/operate/runbooks.md#{title.lower().replace(" ", "-")}"' for title in titles]
    rules = (MONITORING / name).read_text().split("- alert: ")[1:]
    assert rules
    assert [rule.split()[0] for rule in rules if not any(link in rule for link in links)] == []


# These alerts use a metric with more detail than `vault_core_problem`.
OWN_ALERTS = {
    "sealed": "CofferSealed",
    "audit_failing": "CofferAuditDeviceFails",
    "emergency_login": "CofferEmergencyAccessUsed",
    "leases_irrevocable": "CofferLeasesCannotBeRevoked",
    "issuer_expiring": "CofferIssuerExpires",
    "secrets_overdue": "CofferSecretsOverdue",
}


def test_each_kind_of_problem_has_the_alert_that_its_definition_names(binary):
    problems = json.loads(subprocess.check_output([binary, "print", "reference"]))["problems"]
    defined = {problem["kind"]: problem["alert"] for problem in problems}
    found = {}
    for group in yaml.safe_load((MONITORING / "server-alerts.yaml").read_text())["groups"]:
        for rule in group["rules"]:
            kinds = {kind for kind, alert in OWN_ALERTS.items() if alert == rule["alert"]}
            if selector := re.search(r'vault_core_problem\{.*kind(=~?|!~)"(.*?)"', rule["expr"]):
                named = set(selector[2].split("|"))
                assert named <= defined.keys()
                kinds = defined.keys() - named if selector[1] == "!~" else named
            found |= {kind: rule["labels"]["severity"] for kind in kinds if found.get(kind) != "page"}
    assert found == defined
