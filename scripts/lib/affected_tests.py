#!/usr/bin/env python3
"""Reads the names of changed files from stdin, and selects the tests that scripts/check runs for them.

Each line of output has one of these forms:

    module NAME     all unit tests of a module in a layer below the node
    node FILE       one source file of node_test, without its extension
    cmd FILE        one source file of cmd_test (and `history FILE` for history_test)
    ctest NAME      a process test or a web UI test
"""
import functools
import pathlib
import re
import sys
from collections.abc import Iterable, Iterator

from modules import module_of, test_program_of

TOP = pathlib.Path(__file__).resolve().parent.parent.parent
OF_WHOLE_NODES = ("node", "cmd", "history")  # These test programs take too long to run in full.
INCLUDE = re.compile(r'^#include "([^"]+)"', re.M)
IMPORT = re.compile(r"^(?:from \w+ import (?=\w+_test$)|from (?:\w+\.)?|import )(\w+)", re.M)  # Captures the module.
# Maps a folder to the word that its tests use in their names, if that word is not the folder's name.
OTHER_NAMES = {"upkeep": "repair", "coverage": "verdict", "intake": "pushed", "standing": "alerts", "fleet": "agents",
               "agent": "forwarder", "sender": "sessions", "server": "lifecycle", "cases": "case", "ports": "syslog",
               "drop": "drop_command", "config": "config_files", "hold": "restore", "formats": "custom_formats"}
KINDS_OF_QUERY = {"cluster_context", "cluster_labels", "cluster_stream", "count_by"}

Test = tuple[str, str]


def text_of(file: pathlib.Path) -> str:
    return file.read_text(encoding="utf-8", errors="replace")


def is_named_for(test: pathlib.Path, subjects: Iterable[str]) -> bool:
    """Returns true if the test's name contains a subject. For example, `case_test` matches the subject "cases"."""
    return any(re.search(rf"(^|_){re.escape(subject.removesuffix('s'))}s?_", test.name) for subject in subjects)


def users_of(name: str, files: list[pathlib.Path], uses: re.Pattern[str], root: pathlib.Path | None) -> set[pathlib.Path]:
    """Returns the files that include or import `name`, directly or indirectly. `root` is None for Python files."""
    used = {file: set(uses.findall(text_of(file))) for file in files}
    found: set[pathlib.Path] = set()
    names = {name}
    while more := {file for file in files if file not in found and used[file] & names}:
        found |= more
        names |= {str(file.relative_to(root)) if root else file.stem for file in more}
    return found


def unit_tests(folder: str, files: Iterable[pathlib.Path]) -> Iterator[Test]:
    return ((folder, file.stem) for file in files if file.name.endswith("_test.cc") and file.exists())


def process_tests(files: Iterable[pathlib.Path]) -> Iterator[Test]:
    return (("ctest", "process.release." + file.stem.removesuffix("_test"))
            for file in files if file.name.endswith("_test.py") and file.exists())


def process_files() -> list[pathlib.Path]:
    return sorted((TOP / "tests/process").rglob("*.py"))


@functools.cache
def files_of(program: str) -> list[pathlib.Path]:
    """Returns the source files and headers of a test program."""
    sources = [file for ending in ("*.h", "*_test.cc") for file in (TOP / "tests").rglob(ending)]
    return sorted(file for file in sources if test_program_of(str(file.relative_to(TOP))) == program)


def for_source(path: pathlib.PurePath, inner: list[str], header: str) -> Iterator[Test]:
    """Selects the tests for a source file. `inner` lists the folders between the module and the file, and `header` is
    the path by which tests include the file's header."""
    module, program = module_of(str(path)), test_program_of(str(path))
    name = module.split("/")[-1]
    subjects = {path.stem, *inner[:1]} | {OTHER_NAMES[folder] for folder in [name, *inner[:1]] if folder in OTHER_NAMES}
    if path.is_relative_to("src/node/query"):
        subjects |= KINDS_OF_QUERY
    if not files_of(program):  # This module is tested only as part of a complete node.
        program = "node"
    if program in OF_WHOLE_NODES:
        tests = [file for file in files_of(program) if file.suffix == ".cc"]
        own = [test for test in tests if test.is_relative_to(TOP / "tests" / module)]
        chosen = [test for test in own or tests if is_named_for(test, subjects)]
        chosen += [test for test in tests if header in INCLUDE.findall(text_of(test))]
        yield from unit_tests(program, chosen or (own if own and module != "node" else [TOP / "tests/node/one_node_test.cc"]))
    else:
        yield "module", program
    yield from process_tests(test for test in process_files() if test.stem.removesuffix("_test") in subjects | {name})


def for_test(path: pathlib.PurePath) -> Iterator[Test]:
    program, file = test_program_of(str(path)), TOP / path
    if program == "process" and path.suffix == ".py":
        yield from process_tests({file} | users_of(path.stem, process_files(), IMPORT, None))
    elif program in OF_WHOLE_NODES:
        users = users_of(str(path.relative_to("tests")), files_of(program), INCLUDE, TOP / "tests")
        yield from unit_tests(program, {file} | users)
    elif any(file.suffix == ".cc" for file in files_of(program)):
        yield "module", program


def for_page(path: pathlib.PurePath) -> Iterator[Test]:
    """Selects the tests that mention a documentation page, because they run the commands on that page."""
    naming = [file for file in process_files() if re.search(rf"""["'/]{re.escape(path.name)}["']""", text_of(file))]
    yield from process_tests(naming)


def tests_of(changed: str) -> Iterator[Test]:
    path = pathlib.PurePath(changed)
    header = str(path.with_suffix(".h")) if path.suffix else ""
    match path.parts:
        case ("src", *_, "README.md"):
            pass
        case ("src", "features" | "testing", *_):
            yield from for_source(path, [], header.removeprefix("src/"))
        case ("src", _, *inner, _) | ("include", "oklog", _, *inner, _):
            yield from for_source(path, inner, header.split("/", 1)[-1])
        case ("cmd", "oklog", *inner, _):
            yield from for_source(path, inner, header)
        case ("tests", "process", "tours", _):
            yield from for_page(path.with_suffix(".md"))
        case ("tests", _, _, *_):
            yield from for_test(path)
        case ("ui", *_):
            yield "ctest", "page.unit"
            yield "ctest", "page.types"
        case _ if path.suffix == ".md":
            yield from for_page(path)


if __name__ == "__main__":
    for kind, name in sorted({test for line in sys.stdin for test in tests_of(line.strip())}):
        print(kind, name)
