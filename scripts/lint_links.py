#!/usr/bin/env python3
"""Checks that every relative link in the Markdown files points to an existing file and heading."""
import pathlib
import re
import sys

TOP = pathlib.Path(__file__).resolve().parent.parent
CODE = re.compile(r"```.*?```", re.S)
HEADING = re.compile(r"^#+ (.*)$", re.M)
LINK = re.compile(r"\]\(([^)\s]+)\)")


def anchor(heading: str) -> str:
    """Returns the anchor that GitHub generates for a heading."""
    text = re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", heading.strip().lower())
    return re.sub(r"[^\w\- ]", "", text).replace(" ", "-")


def anchors_in(text: str) -> set[str]:
    return {anchor(heading) for heading in HEADING.findall(CODE.sub("", text))}


def broken(pages: dict[pathlib.Path, str]) -> list[str]:
    found = []
    for page, text in pages.items():
        for link in LINK.findall(CODE.sub("", text)):
            file, _, heading = link.partition("#")
            target = (page.parent / file).resolve() if file else page
            if re.match(r"[a-z]+:", link) or (target.exists() and not heading):
                continue
            if target not in pages or heading not in anchors_in(pages[target]):
                found.append(f"{page.relative_to(TOP)}: the link to {link} is broken")
    return found


def main() -> int:
    files = [*TOP.glob("*.md"), *TOP.glob(".github/*.md"), *TOP.glob("docs/**/*.md"), *TOP.glob("src/**/*.md")]
    pages = {page: page.read_text(encoding="utf-8") for page in files}
    assert broken({TOP / "a.md": "# A b\n[x](#a-b) [y](#c)"}) == ["a.md: the link to #c is broken"]
    found = broken(pages)
    print("\n".join(found) or f"All links in {len(pages)} pages are valid.")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
