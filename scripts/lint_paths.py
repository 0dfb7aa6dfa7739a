#!/usr/bin/env python3
"""Checks that the files named in backticks in the documentation exist.

If a function follows a file name, as in `src/x.cc` `run()`, the file must also contain that function."""
import pathlib
import re
import sys
from collections.abc import Iterator

TOP = pathlib.Path(__file__).resolve().parent.parent
HOMES = ("", "include/oklog", "src")  # A short path such as cluster/roster.h is relative to one of these.
CODE = re.compile(r"`([^`\n]+)`")
FILE = re.compile(r"[\w.*-]+(?:/[\w.*-]+)+\.(?:h|cc|py|ts|tsx|txt|cmake|md)")
FOLDER = re.compile(r"(?:src|include|cmd|ui|tests|scripts|bench|cmake|docs)(?:/[a-z][\w.-]*)+")
FUNCTION = re.compile(r"(?:\w+::)*(\w+)\(\)")


def places(page: str, path: str) -> list[pathlib.Path]:
    return [found for home in (*HOMES, str(pathlib.PurePath(page).parent)) for found in (TOP / home).glob(path)]


def complaints(page: str, text: str) -> Iterator[str]:
    for number, line in enumerate(text.split("\n"), 1):
        files: list[pathlib.Path] = []
        for code in CODE.findall(line):
            beside = page.startswith("src/") and code.endswith((".h", ".cc"))
            if beside or FILE.fullmatch(code) or FOLDER.fullmatch(code):
                files = places(page, code)
                if not files:
                    yield f"{page}:{number}: {code} does not exist"
            elif (function := FUNCTION.fullmatch(code)) and files:
                name = re.compile(rf"\b{function.group(1)}\(")
                if not any(name.search(f.read_text(errors="replace")) for f in files if f.is_file()):
                    yield f"{page}:{number}: {files[0].relative_to(TOP)} does not contain {code}"


def main() -> int:
    pages = [TOP / "README.md", *(page for folder in (".github", "docs", "src") for page in sorted((TOP / folder).rglob("*.md")))]
    found = [said for page in pages for said in complaints(str(page.relative_to(TOP)), page.read_text())]
    # These assertions test the lint itself.
    assert list(complaints("x.md", "`src/base/nowhere.cc`"))
    assert list(complaints("x.md", "`src/base/assert.cc` `nowhere()`"))
    assert not list(complaints("x.md", "`src/store/scan/scan.cc` `next_work()`, `store/scan.h`"))
    print("\n".join(found) or f"All files named in {len(pages)} pages exist.")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
