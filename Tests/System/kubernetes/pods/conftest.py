import pytest

from .namespace import Namespace


@pytest.fixture(scope="module")
def image(cluster, binary):
    """The name of the program's image, which is on the node."""
    return cluster.load_image(binary)


@pytest.fixture
def namespace(cluster, image):
    """Creates namespaces, and removes them after the test."""
    made = []

    def create(name):
        made.append(Namespace(cluster, name, image))
        return made[-1]

    yield create
    print(cluster.describe(*(each.name for each in made)))  # pytest shows this if the test fails.
    # Without its injector, a webhook would hinder the pods of later tests.
    cluster.kubectl("delete", "mutatingwebhookconfigurations", "--all")
    for each in made:
        each.clear()
