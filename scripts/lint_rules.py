#!/usr/bin/env python3
"""Every rule that the code names by its id is in docs/dev/rules.md, and every one there is named by a test."""
import pathlib
import re
import sys

TOP = pathlib.Path(__file__).resolve().parent.parent
ID = re.compile(r"\b[ABEKLCRD]\d{1,2}\b")
ROW = re.compile(r"^\| ([ABEKLCRD]\d{1,2}) \| (.*)", re.M)
NO_RULES = {"A0", "A9", "B0", "C0"}  # options of grep; part of a URL; control characters
LATER = "(sessions)"  # what a rule speaks of does not exist yet


def files(*folders):
    found = [p for d in folders for p in (TOP / d).rglob("*") if p.suffix in (".h", ".cc", ".py")]
    return {str(p.relative_to(TOP)): p.read_text(errors="replace") for p in sorted(found)}


def unknown(texts, rules):
    for path, text in texts.items():
        for rule in sorted(set(ID.findall(text)) - set(rules) - NO_RULES):
            yield f"{path}: {rule} is not in docs/dev/rules.md"


def untested(texts, rules):
    named = {rule for text in texts.values() for rule in ID.findall(text)}
    for rule, says in rules.items():
        if rule not in named and not says.startswith(LATER):
            yield f"docs/dev/rules.md: no test refers to rule {rule}"


def main():
    rules = dict(ROW.findall((TOP / "docs/dev/rules.md").read_text()))
    assert len(rules) > 70, "docs/dev/rules.md has fewer rules than expected"
    assert list(unknown({"x.cc": "// rule K99"}, rules))
    assert list(untested({"x.cc": "K1"}, {"K1": "", "K2": ""}))
    found = [*unknown(files("include", "src", "cmd", "tests"), rules), *untested(files("tests", "src/testing/history"), rules)]
    print("\n".join(found) or f"All {len(rules)} rules are documented and tested.")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
