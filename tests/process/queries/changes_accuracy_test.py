"""Checks the accuracy of `oklog changes` on a few fixed trials from `scripts/bench incidents`.

To see the details of a trial, run that benchmark with `--only NAME --show all`."""
import contextlib
import dataclasses
import os
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "bench"))
from incidents import loaded, systems, trials, verdict  # noqa: E402

KINDS = {"rides": ["bad_deployment", "bad_zone", "slow_tenant", "retry_storm", "release_train", "scanner"],
         "clinic": ["tenfold_error", "silent_consumer", "began_before", "hourly_job", "burst"]}


class Accuracy(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        nodes = loaded.Loaded(cls.enterClassContext(contextlib.ExitStack()), os.environ["OKLOG_BIN"])
        made = (trials.invented(systems.SYSTEMS[name], kind, 1) for name, kinds in KINDS.items() for kind in kinds)
        cls.client = nodes.client()
        cls.verdicts = {trial.name: verdict.judge(cls.client, trial) for trial in nodes.load(made)}

    def assert_none(self, is_wrong):
        self.assertEqual([str(v) for v in self.verdicts.values() if is_wrong(v)], [])

    def test_each_injected_fault_is_among_the_first_three_findings_of_the_changes_command(self):
        self.assert_none(lambda v: v.trial.truth and not v.is_good())

    def test_a_time_range_without_an_incident_has_at_most_one_finding(self):
        self.assert_none(lambda v: not v.trial.truth and not v.is_good())

    def test_the_reported_start_time_of_an_incident_is_accurate_to_three_minutes(self):
        self.assert_none(lambda v: abs(v.late or 0) > 3)

    def test_a_bad_deployment_is_reported_as_the_event_that_preceded_the_incident(self):
        self.assertTrue(self.verdicts["rides-bad_deployment-1"].names_trigger)

    def test_the_command_suggested_for_each_finding_prints_as_many_lines_as_the_finding_reports(self):
        self.assertEqual([wrong for v in self.verdicts.values() for wrong in v.wrong_commands], [])

    def test_the_benchmark_gives_no_credit_for_unrelated_lines_from_the_affected_service(self):
        trial = dataclasses.replace(self.verdicts["rides-bad_deployment-1"].trial, planted=[])
        self.assertEqual(verdict.judge(self.client, trial).rank, 0)


if __name__ == "__main__":
    unittest.main()
