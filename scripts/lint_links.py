#!/usr/bin/env python3
"""Every link within README.md and docs/ leads to a file, and to a heading of it. The pages for users stay a short manual."""
import pathlib
import re
import sys

TOP = pathlib.Path(__file__).resolve().parent.parent
NAMES = "start tour query fields inputs forward fleet outputs alerts cluster access operating"
USERS = ["README.md", *(f"docs/{name}.md" for name in NAMES.split())]
WORDS = 15_000  # in all of them, as wc -w counts, without the last sections
DETAIL = "\n## In detail\n"  # the last section of a page: for looking up
DETAIL_WORDS = 6_500
CLIENTS = ["docs/grafana.md", "docs/assistants.md"]  # for those who read through other programs
CLIENT_WORDS = 1_500
KEEPING = ["docs/keeping.md"]
KEEPING_WORDS = 1_400
JOBS = ["docs/erasing.md", "docs/investigating.md"]  # of data protection officers and investigators
JOB_WORDS = 2_000
CODE = re.compile(r"```.*?```", re.S)
HEADING = re.compile(r"^#+ (.*)$", re.M)
LINK = re.compile(r"\]\(([^)\s]+)\)")


def anchor(heading: str) -> str:
    """As GitHub makes it of a heading."""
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
                found.append(f"{page.relative_to(TOP)}: {link} leads nowhere")
    return found


def too_long(texts: list[str], limit: int, names: list[str]) -> list[str]:
    words = sum(len(text.split()) for text in texts)
    return [f"the pages for users have {words} words, of {limit}: {', '.join(names)}"] if words > limit else []


def main() -> int:
    files = [*TOP.glob("*.md"), *TOP.glob("docs/**/*.md"), *TOP.glob("src/**/*.md")]
    pages = {page: page.read_text(encoding="utf-8") for page in files}
    assert broken({TOP / "a.md": "# A b\n[x](#a-b) [y](#c)"}) == ["a.md: #c leads nowhere"]
    assert too_long(["a b", "c"], 2, []) and not too_long(["a b", "c"], 3, [])
    manuals, _, details = zip(*(pages[TOP / page].partition(DETAIL) for page in USERS))
    found = broken(pages) + too_long(list(manuals), WORDS, USERS) + too_long(list(details), DETAIL_WORDS, USERS)
    found += too_long([pages[TOP / page] for page in CLIENTS], CLIENT_WORDS, CLIENTS)
    found += too_long([pages[TOP / page] for page in KEEPING], KEEPING_WORDS, KEEPING)
    found += too_long([pages[TOP / page] for page in JOBS], JOB_WORDS, JOBS)
    print("\n".join(found) or f"all links of {len(pages)} pages lead somewhere")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
