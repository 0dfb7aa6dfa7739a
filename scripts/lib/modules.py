"""Which library or test program a C++ file belongs to, as CMakeLists.txt and tests/CMakeLists.txt have it."""
import re

MODULE = re.compile(r"(?:src|include/oklog|tests)/((?:features/|testing/)?\w+)/")
OF_WHOLE_NODES = re.compile(r"(?:src|include/oklog|tests)/(node|ports|server|agent|features/\w+/node)/")


def module_of(path: str) -> str:
    """Returns "store", "features/bucket" or "testing/sim"; outside all modules, the empty string."""
    found = MODULE.match(path)
    return found[1] if found else ""


def test_program_of(path: str) -> str:
    """Returns NAME of the program NAME_test that has this test, or the tests of this source."""
    if path.startswith("cmd/oklog/"):
        return "cmd"
    if OF_WHOLE_NODES.match(path):
        return "node"
    return "logql" if "/loki/logql/" in path else module_of(path).split("/")[-1]
