"""What the chart makes of `server.plugins`. The commands of its containers run as processes, with the image's BusyBox.

test_chart.py gives values/plugins.yaml to a server and an API server, and pods/test_plugins.py runs real pods.
"""

import json
import re
import subprocess
from pathlib import Path

import pytest

from harness.paths import ROOT
from harness.programs import find, sysroot

from .hook import job_for, objects_in

CHART = ROOT / "Deploy/Helm/coffer"
SHOP = {"image": "plugins/shop:1", "files": {"shop-1": "/shop", "login": "/bin/log in"}}
NEXT = {"image": "plugins/shop:2", "files": {"shop-2": "/shop"}, "pullPolicy": "Always"}
TOKEN_FOLDER = "/var/run/secrets/kubernetes.io/serviceaccount"


def template(server, **values):
    words = [find("helm"), "template", "coffer", CHART, "--kube-version=1.34.0", "--values=-"]
    return subprocess.run(words, input=json.dumps({"server": server, **values}), capture_output=True, text=True)


@pytest.fixture(scope="module")
def render(api_server):
    def render(values=None, **server):
        done = template({"plugins": [SHOP, NEXT], **server}, **values or {})
        assert done.returncode == 0, done.stderr
        return objects_in(done.stdout, api_server)

    return render


@pytest.fixture(scope="module")
def objects(render):
    return render()


def pod_of(workload):
    return workload["spec"]["template"]["spec"]


def server_in(objects):
    return next(each for each in objects if each["kind"] == "StatefulSet")


def mounts_of(container):
    return {each["mountPath"]: (each["name"], each.get("readOnly", False)) for each in container["volumeMounts"]}


class Node:
    """Runs the containers of a pod in turn. Folders stand for volumes and images."""

    def __init__(self, folder):
        self.folder = folder
        for image, path in ((SHOP, "shop"), (SHOP, "bin/log in"), (NEXT, "shop")):
            file = folder / image["image"] / path
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(f"{path} of {image['image']}")

    def run(self, container):
        image, command = self.folder / container["image"], container["command"]
        if "coffer" in container["image"]:
            image = Path(sysroot())
        mounts = {path: self.folder / name for path, (name, _) in mounts_of(container).items()}
        command = [
            f"{image}{word}" if word[0] == "/" and not word.startswith(tuple(mounts)) else word for word in command
        ]
        for path, volume in mounts.items():
            volume.mkdir(exist_ok=True)
            command = [word.replace(path, str(volume)) for word in command]
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        return done.returncode, re.sub(rf"{re.escape(str(self.folder))}/plugins/shop:\d", "", done.stdout)

    def start(self, containers):
        """The status and the log of the last container that has run."""
        for container in containers:
            if (result := self.run(container))[0] != 0:
                break
        return result


@pytest.fixture
def node(tmp_path):
    return Node(tmp_path)


@pytest.mark.parametrize("plugins", [[], None])
def test_without_plugins_nothing_is_added(plugins):
    done = template({"plugins": plugins}, preset={"enabled": True})
    assert done.returncode == 0 and "plugin" not in done.stdout and "initContainers" not in done.stdout


def test_the_folder_gets_only_the_programs_also_when_the_pod_starts_again(objects, node):
    for _ in range(2):
        assert node.start(pod_of(server_in(objects))["initContainers"]) == (0, "")
    files = list((node.folder / "plugin-programs").iterdir())
    assert {file.name: file.read_text() for file in files} == {
        "shop-1": "shop of plugins/shop:1",
        "login": "bin/log in of plugins/shop:1",
        "shop-2": "shop of plugins/shop:2",
    }
    assert {file.stat().st_mode & 0o7777 for file in files} == {0o555}


@pytest.mark.parametrize("path", ["/typo", "/bin"])
def test_a_missing_file_stops_the_pod_and_the_hook_names_it(render, node, path):
    objects = render(
        {"global": {"tlsDisable": False}},
        plugins=[{**SHOP, "files": {"a": path, "b": "/shop"}}, NEXT],
        upgradeCheck={"settings": False},
        upgradeWithoutMajority=True,
    )
    error = (1, f"server.plugins[0]: the image plugins/shop:1 has no file {path} that the server's user can read\n")
    assert node.start(pod_of(server_in(objects))["initContainers"]) == error
    hook = pod_of(job_for("pre-upgrade", objects))
    assert node.start(hook["initContainers"]) == (0, "")
    assert node.start(hook["containers"]) == error
    (node.folder / "plugin-programs/.errors").write_text("")
    assert node.start(hook["containers"]) == (0, "")


def test_the_server_can_write_neither_programs_nor_busybox_but_its_temporary_folder(objects):
    mounts = mounts_of(pod_of(server_in(objects))["containers"][0])
    assert (mounts["/vault/plugins"], mounts["/tmp"]) == (("plugin-programs", True), ("temporary", False))
    assert "plugin-copier" not in [name for name, _ in mounts.values()]
    (files,) = (each["data"] for each in objects if each["metadata"]["name"] == "coffer-config")
    assert files["plugins.hcl"].strip() == 'plugin_directory = "/vault/plugins"'


def test_the_images_of_plugins_get_no_token_and_none_of_the_servers_volumes(objects):
    for container in pod_of(server_in(objects))["initContainers"][1:]:
        assert mounts_of(container) == {
            "/.coffer/copier": ("plugin-copier", True),
            "/.coffer/plugins": ("plugin-programs", False),
            TOKEN_FOLDER: ("plugin-copier", True),
        }


def test_the_init_containers_follow_the_servers_container(render):
    own = {"name": "own", "image": "own:1"}
    pod = pod_of(
        server_in(
            render(
                resources={"limits": {"memory": "1Gi"}},
                statefulSet={"securityContext": {"container": {"runAsUser": 7}}},
                extraInitContainers=[own],
            )
        )
    )
    *added, last = pod["initContainers"]
    assert last == own
    for key in ("resources", "securityContext"):
        assert [each[key] for each in added] == [pod["containers"][0][key]] * 3


def test_the_hook_pulls_each_image_but_not_for_a_rollback(render, objects):
    def images(event, objects):
        containers = pod_of(job_for(event, objects)).get("initContainers", [])[1:]
        return [(each["image"], each["imagePullPolicy"]) for each in containers]

    for event in ("pre-install", "pre-upgrade"):
        assert images(event, objects) == [("plugins/shop:1", "IfNotPresent"), ("plugins/shop:2", "Always")]
    assert images("pre-rollback", objects) == []
    assert images("pre-upgrade", render(upgradeCheck={"plugins": False})) == []


def test_another_image_gives_another_job(render):
    names = {
        job_for("pre-upgrade", render(plugins=[each], upgradeCheck={"settings": False}, upgradeWithoutMajority=True))[
            "metadata"
        ]["name"]
        for each in (SHOP, NEXT)
    }
    assert len(names) == 2


def test_a_development_server_gets_the_folder_by_its_flag(render):
    container = pod_of(server_in(render(dev={"enabled": True})))["containers"][0]
    assert container["args"] == ["server", "-dev", "-dev-plugin-dir=/vault/plugins"]


@pytest.mark.parametrize(
    "server",
    [
        {"extraConfig": 'plugin_directory = "/usr/local/libexec/coffer"'},
        {"plugins": [SHOP], "extraConfig": '# plugin_directory = "/old"\nplugin_readable_paths = ["/a"]'},
        {"plugins": [SHOP], "volumeMounts": [{"name": "plugins", "mountPath": "/vault/plugins-old"}]},
    ],
)
def test_own_settings_for_plugins_are_taken(server):
    done = template(server)
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize(
    ("server", "message"),
    [
        ({"plugins": {"shop": SHOP}}, "/server/plugins"),
        ({"plugins": [{"image": "shop:1"}]}, "missing property 'files'"),
        ({"plugins": [{**SHOP, "files": {}}]}, "/server/plugins/0/files"),
        ({"plugins": [{**SHOP, "files": ["/shop"]}]}, "/server/plugins/0/files"),
        ({"plugins": [{**SHOP, "sha256": "0"}]}, "'sha256' not allowed"),
        ({"plugins": [{**SHOP, "pullPolicy": "Once"}]}, "/server/plugins/0/pullPolicy"),
        ({"plugins": [NEXT, {**SHOP, "image": "registry:5000/shop"}]}, 'plugins[1].image is "registry:5000/shop"'),
        ({"plugins": [{**SHOP, "files": {"/shop": "shop"}}]}, "Write NAME: PATH"),
        ({"plugins": [{**SHOP, "files": {"..": "/shop"}}]}, "is not a valid file name"),
        ({"plugins": [{**SHOP, "files": {"shop": "shop"}}]}, "must be the absolute path of a file"),
        ({"plugins": [{**SHOP, "files": {"shop": "/bin/"}}]}, "must be the absolute path of a file"),
        ({"plugins": [{**SHOP, "files": {"shop": "/$(HOME)"}}]}, "without $"),
        ({"plugins": [SHOP, {**NEXT, "files": {"shop-1": "/shop"}}]}, "both have a file named shop-1"),
        ({"extraConfig": 'plugin_directory = "/own"'}, "server.plugins sets plugin_directory"),
        ({"standalone": {"config": {"plugin_directory": "/own"}}}, "server.plugins sets plugin_directory"),
        ({"volumeMounts": [{"name": "a", "mountPath": "/vault/plugins/"}]}, "is the folder of server.plugins"),
        ({"image": {"repository": "hashicorp/vault", "tag": "2.0.1"}}, "server.plugins needs Coffer's image"),
    ],
)
def test_wrong_values_are_explained(server, message):
    assert message in template({"plugins": [SHOP], **server}).stderr
