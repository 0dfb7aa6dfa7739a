"""Tests the notes in `oklog status` about lines that do not fit their format, and about rules that lose a field."""
# mypy: allow-untyped-calls
import json
import pathlib
import unittest

import oklog
from configuration.custom_formats_test import SHOP, FormatsCase
from debian_yaml import yaml

WITHOUT_AMOUNT = SHOP.replace("{amount:number}", "{price:number}").replace("amount: ", "price: ")
OTHER_LAYOUT = SHOP.replace("SHOPLOG", "STORELOG")
WITH_CURRENCY = SHOP + "fields:\n  - 'in {currency:word}'\n"
TRACES = ["java.lang.IllegalStateException: no card", "\tat shop.Pay.charge(Pay.java:7)", "Caused by: java.io.IOException",
          "\t... 3 more", "", "Traceback (most recent call last):", '  File "a.py", line 1, in <module>', "KeyError: 'card'"]


class FormatNotes(FormatsCase):
    def setUp(self) -> None:
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        self.do(self.n, "formats add -", stdin=SHOP)

    def notes(self) -> list[tuple[str, str]]:
        found = json.loads(self.http(self.n, "/-/status"))["note_codes"]
        return sorted((one["code"], one["values"]["name"]) for one in found if one["code"].startswith("format_"))

    def replace(self, text: str | None) -> None:
        """Changes or removes the format through the HTTP API, which checks no rules."""
        status, headers, _ = self.n.get("/documents/format/shop")
        match = {"If-Match": headers["ETag"]} if status == 200 else {"If-None-Match": "*"}
        self.http(self.n, "/documents/format/shop", text and json.dumps({"text": text}), "PUT" if text else "DELETE", match)

    def test_misfits_are_noted_until_the_lines_fit_or_the_format_changes(self) -> None:
        good, bad = "SHOPLOG <O> ann paid 5", "2027-01-02 12:00:00 ERROR ann was declined"
        self.push(self.n, *[good] * 20, *[bad] * 3)
        self.assertEqual(self.notes(), [])
        self.push(self.n, *[good, bad] * 20)
        self.assertRegex(" ".join(self.do(self.n, "status").split()), "Note: .*do not fit the log format shop.*formats test")
        self.push(self.n, *[good] * 2000)
        self.assertEqual(self.notes(), [])
        self.push(self.n, *["STORELOG <O> ann paid 5"] * 50, label="oklog.format=shop&label.source=store")
        self.assertEqual(self.notes(), [("format_misfits", "shop")])
        self.replace(OTHER_LAYOUT)
        self.assertEqual(self.notes(), [])

    def test_traces_and_continuation_lines_are_not_misfits(self) -> None:
        self.push(self.n, *["SHOPLOG <X> ann paid 5", *TRACES, "the rest of a message"] * 15)
        self.push(self.n, *TRACES * 15, label="oklog.format=shop&label.source=traces")
        for path in (pathlib.Path(__file__).resolve().parents[3] / "src/query/formats/builtin").glob("*.yaml"):
            lines = [line for sample in yaml.safe_load(path.read_text(encoding="utf-8"))["samples"]
                     for line in (sample["text"] if isinstance(sample, dict) else sample).splitlines()]
            self.push(self.n, *lines * 15, label=f"oklog.format={path.stem}&label.source={path.stem}")
        self.assertEqual(self.notes(), [])

    def test_a_rule_that_loses_a_field_is_noted_until_the_cause_ends(self) -> None:
        self.do(self.n, "alert add big -where amount>9 -more-than 0")
        self.do(self.n, "alert add buyers -q paid -by buyer -more-than 0")
        self.do(self.n, "standing add copy -where amount>9", f"file:{self.where}/copy.log")
        self.do(self.n, "drop add small -topic web -search amount<2 -yes -anyway")
        amount = [("format_loss_alert", "big"), ("format_loss_drop", "small"), ("format_loss_output", "copy")]
        every = sorted([*amount, ("format_loss_alert", "buyers")])
        for text, notes in ((WITH_CURRENCY, []), (WITHOUT_AMOUNT, amount), (OTHER_LAYOUT, every), (SHOP, []), (None, every)):
            self.replace(text)
            self.assertEqual(self.notes(), notes, text)
        self.do(self.n, "alert pause big")
        self.do(self.n, "alert resume big")
        self.n.stop()
        self.n.start()
        self.assertEqual(self.notes(), every)
        self.do(self.n, "alert add buyers -q paid -by buyer -more-than 0 -replace")
        self.do(self.n, "alert remove big")
        self.do(self.n, "standing remove copy")
        self.do(self.n, "drop add small -topic web -search amount<2 -yes -anyway")
        self.assertEqual(self.notes(), [])


if __name__ == "__main__":
    unittest.main()
