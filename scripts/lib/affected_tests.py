#!/usr/bin/env python3
"""Chooses the tests that scripts/check runs for the changed files, which are read from standard input.

It prints a line for each:

    module NAME     all unit tests of a module below the node
    node FILE       a file of tests/node, without its ending
    cmd FILE        the same of tests/cmd; history FILE likewise
    ctest NAME      a test of whole processes, or of the page
"""
import pathlib
import re
import sys
from collections.abc import Iterable, Iterator

TOP = pathlib.Path(__file__).resolve().parent.parent.parent
OF_WHOLE_NODES = ("node", "cmd", "history")  # they have too many tests, or too slow ones, to run them all
INCLUDE = re.compile(r'^#include "([^"]+)"', re.M)
IMPORT = re.compile(r"^(?:import|from) (\w+)", re.M)
# Folders whose tests have another word in their names.
OTHER_NAMES = {"erasing": "erasure", "erased": "erasure", "standing": "job", "upkeep": "repair", "coverage": "verdict",
               "forward": "agent", "intake": "pushed"}

Test = tuple[str, str]


def text_of(file: pathlib.Path) -> str:
    return file.read_text(encoding="utf-8", errors="replace")


def is_named_for(test: pathlib.Path, subjects: Iterable[str]) -> bool:
    """`keep_plan_test` is named for "keep" and for "keep_plan", and `case_test` for "cases"."""
    return any(re.search(rf"(^|_){re.escape(subject.removesuffix('s'))}s?_", test.name) for subject in subjects)


def users_of(name: str, files: list[pathlib.Path], uses: re.Pattern[str], root: pathlib.Path | None) -> set[pathlib.Path]:
    """The files that include or import `name`, directly or through each other. Python's have no `root`."""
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
    return sorted((TOP / "tests/process").glob("*.py"))


def for_source(path: pathlib.PurePath, module: str, inner: tuple[str, ...], header: str) -> Iterator[Test]:
    """`inner`: the folders between the module and the file. `header`: how tests include its header."""
    subjects = {path.stem, *inner[:1]} | {OTHER_NAMES[folder] for folder in inner[:1] if folder in OTHER_NAMES}
    tests = sorted((TOP / "tests" / module).glob("*_test.cc"))
    if module in OF_WHOLE_NODES:
        chosen = [test for test in tests if is_named_for(test, subjects) or header in INCLUDE.findall(text_of(test))]
        yield from unit_tests(module, chosen or (tests if module != "node" else [TOP / "tests/node/one_node_test.cc"]))
    elif tests:
        yield "module", module
    yield from process_tests(test for test in process_files() if test.stem.removesuffix("_test") in subjects | {module})


def for_test(path: pathlib.PurePath) -> Iterator[Test]:
    folder, file = path.parts[1], TOP / path
    if folder == "process" and path.suffix == ".py":
        yield from process_tests({file} | users_of(path.stem, process_files(), IMPORT, None))
    elif folder in OF_WHOLE_NODES:
        beside = sorted(f for f in (TOP / "tests" / folder).iterdir() if f.suffix in (".h", ".cc"))
        yield from unit_tests(folder, {file} | users_of(str(path.relative_to("tests")), beside, INCLUDE, TOP / "tests"))
    elif any((TOP / "tests" / folder).glob("*_test.cc")):
        yield "module", folder


def for_page(path: pathlib.PurePath) -> Iterator[Test]:
    """The commands of the manual are run by the tests that name its pages."""
    naming = [file for file in process_files() if re.search(rf"""["'/]{re.escape(path.name)}["']""", text_of(file))]
    yield from process_tests(naming)


def tests_of(changed: str) -> Iterator[Test]:
    path = pathlib.PurePath(changed)
    header = str(path.with_suffix(".h")) if path.suffix else ""
    match path.parts:
        case ("src", module, *inner, _):
            yield from for_source(path, module, tuple(inner), header.removeprefix("src/"))
        case ("include", "oklog", module, *inner, _):
            yield from for_source(path, module, tuple(inner), header.removeprefix("include/"))
        case ("cmd", "oklog", *inner, _):
            yield from for_source(path, "cmd", tuple(inner), header)
        case ("tests", _, _):
            yield from for_test(path)
        case ("ui", *_):
            yield "ctest", "page.unit"
        case _ if path.suffix == ".md":
            yield from for_page(path)


if __name__ == "__main__":
    for kind, name in sorted({test for line in sys.stdin for test in tests_of(line.strip())}):
        print(kind, name)
