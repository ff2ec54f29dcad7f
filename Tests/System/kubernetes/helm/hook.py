"""Reads the chart's hook from rendered objects, and runs its Job as a process."""

import json
import subprocess
import tempfile
from pathlib import Path


def objects_in(manifests, cluster):
    """The API server is not asked, so it needs neither their namespaces nor their definitions."""
    words = "patch --local --type=merge --patch={} -o=json -f -"
    text, objects = cluster.kubectl(*words.split(), input=manifests), []
    while text:
        item, end = json.JSONDecoder().raw_decode(text)
        objects.append(item)
        text = text[end:].lstrip()
    return objects


def events_of(item):
    return item["metadata"].get("annotations", {}).get("helm.sh/hook", "").split(",")


def job_for(event, objects):
    """None if no Job runs before this event."""
    return next((each for each in objects if each["kind"] == "Job" and event in events_of(each)), None)


def run_job(job, objects, binary, environment):
    """The exit status and the log."""
    (container,) = job["spec"]["template"]["spec"]["containers"]
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "coffer").symlink_to(binary)
        for each in objects:
            if each["kind"] == "ConfigMap" and "pre-upgrade" in events_of(each):
                Path(folder, "settings.json").write_text(each["data"]["settings.json"])
        command = [word.replace("/vault/check", folder) for word in container["command"]]
        variables = {**environment, "PATH": f"{folder}:{environment['PATH']}"}
        done = subprocess.run(command, env=variables, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    return done.returncode, done.stdout
