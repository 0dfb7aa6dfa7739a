#!/usr/bin/env python3
"""Checks that every relative link in the Markdown files points to an existing file and heading, and that the
guide stays within its word limit."""
import pathlib
import re
import sys

TOP = pathlib.Path(__file__).resolve().parent.parent
CODE = re.compile(r"```.*?```", re.S)
HEADING = re.compile(r"^#+ (.*)$", re.M)
LINK = re.compile(r"\]\(([^)\s]+)\)")
GUIDE_WORDS_MAX = 37_000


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


def excess_words(pages: dict[pathlib.Path, str]) -> list[str]:
    """Returns an error if the guide (docs/*.md) is too long. Words are counted as by `wc -w`."""
    words = sum(len(text.split()) for page, text in pages.items() if page.parent == TOP / "docs")
    if words <= GUIDE_WORDS_MAX:
        return []
    return [f"docs/*.md: the guide has {words} words, but the limit is {GUIDE_WORDS_MAX}. Move rare cases to docs/reference"]


def main() -> int:
    files = [*TOP.glob("*.md"), *TOP.glob(".github/*.md"), *TOP.glob("docs/**/*.md"), *TOP.glob("src/**/*.md")]
    pages = {page: page.read_text(encoding="utf-8") for page in files}
    assert broken({TOP / "a.md": "# A b\n[x](#a-b) [y](#c)"}) == ["a.md: the link to #c is broken"]
    longest = "word " * GUIDE_WORDS_MAX
    assert not excess_words({TOP / "docs/a.md": longest, TOP / "docs/reference/b.md": "word"})
    assert excess_words({TOP / "docs/a.md": longest, TOP / "docs/b.md": "word"})
    found = broken(pages) + excess_words(pages)
    print("\n".join(found) or f"All links in {len(pages)} pages are valid.")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
