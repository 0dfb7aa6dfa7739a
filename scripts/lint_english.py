#!/usr/bin/env python3
"""Finds terms that docs/dev/writing.md asks us to avoid, in the documentation, the packaged files and the product's messages.

  scripts/lint_english.py [FILE...]   checks these files, or all of them

It skips code blocks, text in backticks and link targets, so put a phrase in backticks if you must quote it.

It also checks that the README and the manual name no old version of oklog, even in code, except where MAY_NAME_OLD_VERSIONS
allows it, and that each release's notes in CHANGELOG.md have the required sections and stay within their limits."""
import pathlib
import re
import sys
from typing import Iterator, NamedTuple

TOP = pathlib.Path(__file__).resolve().parent.parent


class Rule(NamedTuple):
    pattern: str
    advice: str
    example: str  # The pattern must match this text, which main() checks.


RULES = [
    Rule(r"\b(an?|the|every|its|partial|complete) answers?\b|\banswers (are|may)\b",
         'write "result" or "response"', "the answer is partial"),
    Rule(r"(?<!in )\bquestions?\b", 'write "query"', "the question is too long"),
    Rule(r"\bthe right `|\brights\b", 'write "permission"', "it needs the right `admin`"),
    Rule(r"\bthe page\b(?! cache)|(?<!/)\bboards?\b(?!/)", 'write "web UI" or "dashboard"', "save the board"),
    Rule(r"\b(for good|for ever|in force|the way back)\b",
         'write "permanently", "in effect" or "downgrade"', "it is gone for good"),
    Rule(r"\b(is|are|be) (judged|wanted)\b", 'write "evaluated" or "required"', "two copies are wanted"),
    Rule(r"\b(is|are|was|been) away\b|\blacks? (a )?cop(y|ies)\b", 'write "down" or "under-replicated"', "n3 is away"),
    Rule(r"\b(old|deleted|those|their) hours\b", 'write "partitions"', "old hours move to the bucket"),
    Rule(r"\b(takes?|took) (the |no |every |new |late )?lines?\b", 'write "accept", "drop" or "erase"', "it takes no lines"),
    Rule(r"\. (What|Those that)\s", "begin the sentence with a noun", "It stops. What is left stays."),
]

# These messages cannot be reworded, because released versions match them, store them or print them into a pipe.
KEPT = re.compile("|".join([
    r"^ *question[: ]",  # The JSON key `question`, where it labels a value or an error.
    r"The valid keys are question,",
    r"^format keep drop receiver alert transfer input search board$",  # The kinds of documents.
    r"^cannot be judged$",  # A state in `oklog alert list`.
    r"^ is in force$",  # An audit entry.
    r"^context: more than fits one answer$",  # Nodes compare this reason.
]))

# Extend this range after each release. The lookarounds exclude longer numbers, such as the address 10.0.1.0.
OLD_VERSION = re.compile(r"(?<!\d)(?<!\d\.)0\.[1-7]\.0(?!\.?\d)")
MAY_NAME_OLD_VERSIONS = ("docs/upgrading.md", "docs/reference/older-versions.md", "docs/benchmarks.md",
                         "docs/reference/measurements.md", "docs/dev/")

# Operators read and edit these files, so they are checked as a whole, like documents.
PACKAGED = ("scripts/package.d/*.yaml", "scripts/package.d/*.service", "scripts/package.d/*.default",
            "scripts/package.d/chart/values.yaml", "scripts/package.d/chart/templates/*")
SOURCE_SUFFIXES = (".cc", ".h", ".ts", ".tsx")

# Each release's notes begin with these sections. Only the first of them counts towards the limit on words.
FIRST_SECTIONS = ("Highlights of {}", "What you must do for {}", "Changes in behaviour in {}")
HIGHLIGHTS_MAX = 5
NOTES_WORDS_MAX = 1200
RELEASES_WITHOUT_WORD_LIMIT = ("0.4.0",)

CODE_BLOCK = re.compile(r"^ *```.*?^ *```", re.S | re.M)
STRING = r'"(?:[^"\\\n]|\\.)*"'
CPP_TOKEN = re.compile(rf"""R"([^(\s]*)\((?P<raw>(?s:.*?))\)\1"|(?P<strings>{STRING}(?:\s*{STRING})*)"""
                       r"""|(?<!\w)'(?:[^'\\\n]|\\.\w*)'|//.*|\b(?:ASSERT|static_assert)\([^;]*;""")
UI_TEXT = re.compile(rf"\b(?:t|text)\(\s*(?P<strings>{STRING})")


def blank(match: re.Match[str]) -> str:
    """Hides the matched text but keeps its line breaks, so that line numbers stay correct."""
    return re.sub(r"[^\n]", "_", match.group(0))


def without_code(text: str) -> str:
    text = re.sub(r"`[^`]+`", lambda quoted: "`" + blank(quoted)[1:-1] + "`", text)
    return re.sub(r"(?<=\]\()[^)\s]+|<!--.*?-->|\{\w+\}", blank, text, flags=re.S)


def passages(name: str, text: str) -> Iterator[tuple[int, str]]:
    """Yields each piece of prose in a file, with the number of its first line."""
    if not name.endswith(SOURCE_SUFFIXES):
        line = 1
        for paragraph in CODE_BLOCK.sub(blank, text).split("\n\n"):
            yield line, paragraph
            line += paragraph.count("\n") + 2
        return
    for token in (CPP_TOKEN if name.endswith((".cc", ".h")) else UI_TEXT).finditer(text):
        literals = re.findall(STRING, token["strings"] or "")
        prose = token.groupdict().get("raw") or "".join(literal[1:-1] for literal in literals)
        if " " in prose:
            yield text.count("\n", 0, token.start()) + 1, re.sub(r'\\"\w+\\":|\\n', " ", prose)


def old_versions(name: str, text: str) -> Iterator[str]:
    if not name.startswith(("README.md", "docs/")) or name.startswith(MAY_NAME_OLD_VERSIONS):
        return
    for found in OLD_VERSION.finditer(text):
        line = text.count("\n", 0, found.start()) + 1
        yield f'{name}:{line}: "{found.group(0)}": describe old versions in docs/upgrading.md'


def sections(text: str, marker: str) -> list[tuple[str, str]]:
    """Returns the title and the text of each section whose heading begins with `marker`, such as "##"."""
    parts = re.split(rf"^{marker} (.*)$", text, flags=re.M)
    return list(zip(parts[1::2], parts[2::2]))


def release_notes(changelog: str) -> Iterator[str]:
    for version, notes in sections(changelog, "##"):
        where = f"CHANGELOG.md: the notes for {version}"
        expected = [title.format(version) for title in FIRST_SECTIONS]
        found = sections(notes, "###")
        if not notes.lstrip().startswith("### ") or [title for title, _ in found[:len(expected)]] != expected:
            yield f"{where} must begin with these sections: {', '.join(expected)}"
            continue
        highlights = len(re.findall(r"^ *(?:[*-]|\d+\.) ", found[0][1], re.M))
        if highlights > HIGHLIGHTS_MAX:
            yield f"{where} have {highlights} highlights, but the limit is {HIGHLIGHTS_MAX}"
        # Words are counted as by `wc -w`, including the headings.
        words = sum(len(f"### {title} {text}".split()) for title, text in [found[0], *found[len(expected):]])
        if words > NOTES_WORDS_MAX and version not in RELEASES_WITHOUT_WORD_LIMIT:
            yield (f"{where} have {words} words apart from the upgrade steps and the changes in behaviour, but the limit is "
                   f"{NOTES_WORDS_MAX}. Move details to docs/reference")


def complaints(name: str, text: str) -> Iterator[str]:
    yield from old_versions(name, text)
    if name == "CHANGELOG.md":
        yield from release_notes(text)
    for first_line, passage in passages(name, text):
        prose = without_code(KEPT.sub("_", passage) if name.endswith(SOURCE_SUFFIXES) else passage)
        for rule in RULES:
            # A space in a pattern also matches a line break. Lookbehinds must keep their fixed width.
            pattern = re.sub(r"(?<!<!in) (?!\))", r"\\s+", rule.pattern)
            for found in re.finditer(pattern, prose, re.I):
                line = first_line + prose.count("\n", 0, found.start())
                yield f'{name}:{line}: "{" ".join(found.group(0).split())}": {rule.advice}'


def checked_files() -> list[pathlib.Path]:
    # These patterns avoid tests/clients/node_modules, which holds other projects' documentation.
    patterns = ("*.md", ".github/*.md", "docs/**/*.md", "src/**/*.md", "tests/*/README.md", "bench/README.md", *PACKAGED)
    documents = [path for pattern in patterns for path in TOP.glob(pattern)]
    sources = [path for top in ("src", "include", "cmd", "ui/src") for path in (TOP / top).rglob("*")
               if path.suffix in SOURCE_SUFFIXES]
    # Only developers see the output of the simulation.
    return sorted(path for path in documents + sources if not path.is_relative_to(TOP / "src/testing"))


def check_the_lint_itself() -> None:
    for rule in RULES:
        assert list(complaints("a.md", rule.example.replace(" ", "\n"))), rule
        assert list(complaints("a.cc", f'f("{rule.example[:6]}"\n  "{rule.example[6:]}");')), rule
        assert list(complaints("a.yaml", f"# {rule.example}")), rule
        assert list(complaints("a.tsx", f't("{rule.example}")')), rule
        assert not list(complaints("a.md", f"```\n{rule.example}\n```\n")), rule
        assert not list(complaints("a.cc", f'// "{rule.example}"')), rule
    assert not list(complaints("a.md", "See `the answer` in [the list](rights.md) and the page cache."))
    assert list(complaints("a.md", "One.\n\nTwo\nboards.")) == ['a.md:4: "boards": write "web UI" or "dashboard"']
    for name in ("README.md", "docs/a.md", "docs/reference/a.md"):
        assert list(complaints(name, "Use\n0.5.0.")) == [f'{name}:2: "0.5.0": describe old versions in docs/upgrading.md']
    for name in ("CHANGELOG.md", "docs/upgrading.md", "docs/benchmarks.md", "docs/reference/measurements.md", "docs/dev/a.md"):
        assert not list(complaints(name, "Use 0.5.0.")), name
    assert len(list(complaints("docs/a.md", "v0.1.0 and `oklog:0.4.0-arm64`"))) == 2
    assert not list(complaints("docs/a.md", "0.8.0, 0.50.0, 10.1.0, 10.0.1.0/24 and 0.1.0.7"))


def check_the_limits_on_release_notes() -> None:
    def problems(text: str) -> str:
        return "\n".join(complaints("CHANGELOG.md", f"## 1.0.0\n\n{text}"))

    highlights, steps, changes = (f"### {title.format('1.0.0')}\n" for title in FIRST_SECTIONS)
    long_text = "word " * NOTES_WORDS_MAX + "\n"
    assert not problems(highlights + "* One\n" * 5 + steps + long_text + changes + "#### Lines\n" + long_text)
    assert "6 highlights" in problems(highlights + "* One\n" * 6 + steps + changes)
    assert "1204 words" in problems(highlights + long_text + steps + changes)
    assert "1206 words" in problems(highlights + steps + changes + "### Speed\n" + long_text)
    for start in (steps + highlights, highlights, "An introduction.\n" + highlights + steps):
        assert "must begin with" in problems(start + changes)


def main() -> int:
    check_the_lint_itself()
    check_the_limits_on_release_notes()
    files = [pathlib.Path(name).resolve() for name in sys.argv[1:]] or checked_files()
    found = [complaint for path in files
             for complaint in complaints(str(path.relative_to(TOP)), path.read_text(encoding="utf-8", errors="replace"))]
    print("\n".join(found) or f"None of the {len(files)} files has a term to avoid or a misplaced old version.")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
